/** What the models' graphs have in common: weights from a safetensors file, and products with 8-bit matrices. */
import type { Graph } from './onnx.ts'

/** Larger weights can overflow the 16-bit sums of some processors' 8-bit multiplication. */
const MAX_WEIGHT = 63

interface Tensor {
  values: Float32Array
  shape: number[]
}
export type Tensors = (name: string) => Tensor
type Header = Record<string, { dtype: 'F32' | 'BF16'; shape: number[]; data_offsets: [number, number] }>

/** A bfloat16 is the upper half of a float. */
function widened(halves: Uint16Array): Float32Array {
  const bits = new Uint32Array(halves)
  for (let at = 0; at < bits.length; at++) bits[at] = (bits[at] ?? 0) << 16
  return new Float32Array(bits.buffer)
}

export function tensorsOf(file: Buffer): Tensors {
  const start = 8 + file.readUInt32LE(0)
  const header: Header = JSON.parse(file.toString('utf8', 8, start))
  return (name) => {
    const entry = header[name]
    if (!entry) throw new Error(`the model has no tensor ${name}`)
    const [from, to] = entry.data_offsets
    const offset = file.byteOffset + start + from
    const values =
      entry.dtype === 'BF16'
        ? widened(new Uint16Array(file.buffer, offset, (to - from) / 2))
        : new Float32Array(file.buffer, offset, (to - from) / 4)
    return { shape: entry.shape, values }
  }
}

/** Rounds a matrix to integers up to `largest`, with one scale for each of its rows. */
export function quantize({ values, shape: [rows = 0, columns = 0] }: Tensor, largest: number, transposes: boolean) {
  const integers = new Int8Array(values.length)
  const scales = new Float32Array(rows)
  for (let row = 0; row < rows; row++) {
    let most = 1e-12
    for (let column = 0; column < columns; column++) most = Math.max(most, Math.abs(values[row * columns + column] ?? 0))
    scales[row] = most / largest
    for (let column = 0; column < columns; column++) {
      const at = row * columns + column
      integers[transposes ? column * rows + row : at] = Math.round(((values[at] ?? 0) * largest) / most)
    }
  }
  return { integers, scales, shape: transposes ? [columns, rows] : [rows, columns] }
}

export function layersOf({ constant, apply }: Graph, tensor: Tensors) {
  const integers = (...values: number[]): string => constant(BigInt64Array.from(values, BigInt))
  return {
    integers,
    floats: (name: string): string => constant(tensor(name).values, tensor(name).shape),
    reshape: (value: string, ...shape: number[]): string => apply('Reshape', [value, integers(...shape)]),
    /** Each token is scaled on its own, because a few tokens have values so large that the others would round to nothing. */
    product(name: string, value: string): string {
      const { integers: weights, scales, shape } = quantize(tensor(`${name}.weight`), MAX_WEIGHT, true)
      const largest = apply('ReduceMax', [apply('Abs', [value])], { axes: [1] })
      const scaled = apply('DynamicQuantizeMatMul', [apply('Div', [value, largest]), constant(weights, shape), constant(scales)])
      return apply('Mul', [scaled, largest])
    },
  }
}
