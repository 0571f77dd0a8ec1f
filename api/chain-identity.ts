/** What the node writes into the page's `<meta name="chain">`. It comes from the operator's configuration. */
export interface ChainIdentity {
  readonly name: string;
  /** The URL of the image, relative to the page. */
  readonly logo: string;
  readonly links: readonly { readonly name: string; readonly url: string }[];
}
