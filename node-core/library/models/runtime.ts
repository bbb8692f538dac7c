/** Runs graphs in ONNX Runtime's WebAssembly build. */
import * as onnx from 'onnxruntime-web'
import { elementTypes, writeOnnx } from './onnx.ts'

export type RunGraph = (inputs: Record<string, Int32Array | Float32Array>) => Promise<Float32Array>

export async function openGraph(graph: Uint8Array): Promise<RunGraph> {
  onnx.env.wasm.numThreads = 1
  const session = await onnx.InferenceSession.create(graph, { logSeverityLevel: 3 })
  return async (inputs) => {
    const tensors = Object.entries(inputs).map(([name, values]) => [
      name,
      values instanceof Int32Array ? new onnx.Tensor(values) : new onnx.Tensor(values),
    ])
    const [output] = Object.values(await session.run(Object.fromEntries(tensors)))
    if (!(output?.data instanceof Float32Array)) throw new TypeError('the model gave no numbers')
    return output.data
  }
}

/** Runs a graph that converts one number. It throws if ONNX Runtime or its WebAssembly file is missing or broken. */
export async function checkRuntime(): Promise<void> {
  const run = await openGraph(writeOnnx(({ input, apply }) => apply('Cast', [input('ids')], { to: elementTypes.float })))
  if ((await run({ ids: Int32Array.of(7) }))[0] !== 7) throw new Error('ONNX Runtime gave a wrong result.')
}
