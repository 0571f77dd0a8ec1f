/** Does the same again until standard input ends, and prints how often. Whatever fails ends the program with its reason. */
export async function rounds(once) {
  let isOver = false;
  process.stdin.on('end', () => {
    isOver = true;
  });
  process.stdin.resume();
  console.log('started');
  let count = 0;
  for (; !isOver || count === 0; count++) await once();
  console.log(count);
}
