import { ACTOR_TYPES } from './fragments.ts';
import { messageFormats } from './message-formats.ts';

export const field = (bytes: string, number: number): string => `protobuf_field(${bytes}, ${number})`;

export const text = (bytes: string): string => `convert_from(${bytes}, 'UTF8')`;

export const messageIn = (bytes: string): string => field(field(bytes, 1), 2);

/** Decodes messages at query time. Nothing is stored, so it covers all blocks and costs a commit nothing. */
export const MESSAGES = `
-- A field of a canonical message whose field numbers are below 16: its content, or the decimal digits of an integer.
create or replace function protobuf_field(data bytea, wanted integer) returns bytea language plpgsql immutable strict parallel safe as $$
declare
  at integer := 0;
  tag integer;
  byte integer;
  value numeric;
  factor numeric;
begin
  while at + 1 < length(data) loop
    tag := get_byte(data, at);
    exit when tag >> 3 > wanted;
    byte := get_byte(data, at + 1);
    at := at + 2;
    value := byte & 127;
    factor := 128;
    while byte > 127 and at < length(data) loop
      byte := get_byte(data, at);
      at := at + 1;
      value := value + (byte & 127) * factor;
      factor := factor * 128;
    end loop;
    if tag & 7 = 0 then
      if tag >> 3 = wanted then return convert_to(value::text, 'UTF8'); end if;
    else
      exit when at + value > length(data);
      if tag >> 3 = wanted then return substr(data, at + 1, value::integer); end if;
      at := at + value;
    end if;
  end loop;
  return null;
end $$;

-- A canonical message as JSON, or null if its type is unknown. Nested messages wait in a queue: a function cannot call itself
-- by name for a reader, which has no access to this schema.
create or replace function message_json(message_type text, data bytea) returns jsonb language plpgsql immutable strict parallel safe cost 1000 as $$
declare
  formats constant jsonb := '${JSON.stringify(messageFormats())}';
  types text[] := array[message_type];
  contents bytea[] := array[data];
  paths text[] := array[''];
  n integer := 0;
  at integer;
  tag integer;
  byte integer;
  number numeric;
  factor numeric;
  content bytea;
  name text;
  kind text;
  place text;
  value jsonb;
  object jsonb;
  result jsonb;
begin
  if not formats ? message_type then return null; end if;
  while n < cardinality(types) loop
    n := n + 1;
    data := contents[n];
    object := formats #> array[types[n], 'empty'];
    at := 0;
    while at < length(data) loop
      tag := get_byte(data, at);
      at := at + 1;
      number := 0;
      factor := 1;
      loop
        byte := get_byte(data, at);
        at := at + 1;
        number := number + (byte & 127) * factor;
        factor := factor * 128;
        exit when byte < 128;
      end loop;
      if tag & 7 = 2 then
        content := substr(data, at + 1, number::integer);
        at := at + length(content);
      end if;
      name := formats #>> array[types[n], (tag >> 3)::text, '0'];
      kind := formats #>> array[types[n], (tag >> 3)::text, '1'];
      continue when name is null;
      if kind = 'packed' then kind := ltrim(object->>'type', '/'); end if;
      -- Text cannot hold a zero byte.
      if kind = 'string' and position('\\x00'::bytea in content) > 0 then
        content := decode(replace(regexp_replace(encode(content, 'hex'), '..', '\\& ', 'g'), '00 ', 'efbfbd'), 'hex');
      end if;
      value := case kind
        when 'string' then to_jsonb(convert_from(content, 'UTF8'))
        when 'uint' then to_jsonb(number)
        when 'int' then to_jsonb(case when number < ${2n ** 63n} then number else number - ${2n ** 64n} end)
        when 'bool' then to_jsonb(number <> 0)
        when 'actor' then to_jsonb((${ACTOR_TYPES})[number::integer])
        else to_jsonb(encode(content, 'hex')) end;
      place := name;
      if jsonb_typeof(object->name) = 'array' then
        place := name || ' ' || jsonb_array_length(object->name);
        value := object->name || value;
      end if;
      object := object || jsonb_build_object(name, value);
      if formats ? kind then
        types := types || kind;
        contents := contents || content;
        paths := paths || ltrim(paths[n] || ' ' || place);
      end if;
    end loop;
    result := case when n = 1 then object else jsonb_set(result, string_to_array(paths[n], ' '), object) end;
  end loop;
  return result;
end $$;
`;
