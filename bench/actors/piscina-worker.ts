export default function echo(body: object): object {
  return body;
}
