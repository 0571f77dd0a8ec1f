# Run `npm run proto` from the root after changing a .proto file. It downloads the compiler and its plugin.
version: v2
clean: true
plugins:
  - local: protoc-gen-es
    out: chain/gen
    opt:
      - target=ts
      - import_extension=ts
      - erasable_syntax=true
