/** The task of the threads of kernels.mjs. The compiler blocks its thread, and esbuild's plugins need the main one. */
import asc from 'assemblyscript/asc';

/** Returns the compiler's messages. @throws compiler errors */
export default async function compileKernel({ kernel, build, root, outFile }) {
  const parameters = [`wasm/assembly/${kernel}.ts`, '--config', 'asconfig.json', '--target', build, '--baseDir', root];
  const { error, stderr } = await asc.main([...parameters, '--outFile', outFile]);
  const messages = stderr.toString();
  if (error) throw new Error(`${messages}${kernel}, ${build}: ${error.message}`);
  return messages;
}
