/**
 * The search model's graph. It takes the rows of a text's tokens, which stay outside it: their table is 70% of the model, and
 * a text needs a few rows. It gives the first token's last state.
 */
import { layersOf, type Tensors } from './layers.ts'
import { elementTypes, type Graph } from './onnx.ts'

const LAYERS = 12
const HEADS = 12
const HEAD_SIZE = 32
const WIDTH = HEADS * HEAD_SIZE
const EXPANDED = 1536
/** The bases of the rotary positions. Two layers of three attend to 64 tokens on each side, which is all of our texts. */
const BASES = { global: 150_000, local: 160_000 }

export function modernbert(graph: Graph, tensor: Tensors): string {
  const { input, constant, apply } = graph
  const { floats, integers, reshape, product } = layersOf(graph, tensor)
  const normalized = (name: string, value: string): string =>
    apply('LayerNormalization', [value, floats(`${name}.weight`)], { epsilon: { float: 1e-5 } })
  const slice = (value: string, axis: number, from: number, to: number): string =>
    apply('Slice', [value, integers(from), integers(to), integers(axis)])

  const half = HEAD_SIZE / 2
  const perDimension = (value: (at: number) => number): string =>
    constant(Float32Array.from({ length: HEAD_SIZE }, (_, at) => value(at)))
  const positions = reshape(apply('Cast', [input('positions')], { to: elementTypes.float }), -1, 1, 1)
  /** The graph computes the angles, because JavaScript's powers and sines may differ between machines. */
  function rotation(base: number): (heads: string) => string {
    const speeds = apply('Pow', [constant(Float32Array.of(base)), perDimension((at) => -(at % half) / half)])
    const angles = apply('Mul', [positions, apply('Mul', [speeds, perDimension((at) => (at < half ? -1 : 1))])])
    const [cosines, sines] = [apply('Cos', [angles]), apply('Sin', [angles])]
    return (heads) => {
      const swapped = apply('Concat', [slice(heads, 2, half, HEAD_SIZE), slice(heads, 2, 0, half)], { axis: 2 })
      return apply('Add', [apply('Mul', [heads, cosines]), apply('Mul', [swapped, sines])])
    }
  }
  const [global, local] = [rotation(BASES.global), rotation(BASES.local)]

  function attention(name: string, value: string, rotate: typeof global): string {
    const heads = reshape(product(`${name}.Wqkv`, value), -1, 3 * HEADS, HEAD_SIZE)
    const rotated = rotate(slice(heads, 1, 0, 2 * HEADS))
    const part = (from: string, n: number, perm: number[]): string =>
      apply('Transpose', [slice(from, 1, n * HEADS, (n + 1) * HEADS)], { perm })
    const scores = apply('MatMul', [part(rotated, 0, [1, 0, 2]), part(rotated, 1, [1, 2, 0])])
    const weights = apply('Softmax', [apply('Div', [scores, constant(Float32Array.of(Math.sqrt(HEAD_SIZE)))])])
    return reshape(apply('Transpose', [apply('MatMul', [weights, part(heads, 2, [1, 0, 2])])], { perm: [1, 0, 2] }), -1, WIDTH)
  }
  function feedForward(name: string, value: string): string {
    const both = product(`${name}.Wi`, value)
    const [signal, gate] = [slice(both, 1, 0, EXPANDED), slice(both, 1, EXPANDED, 2 * EXPANDED)]
    return product(`${name}.Wo`, apply('Mul', [apply('Mul', [signal, apply('Sigmoid', [signal])]), gate]))
  }

  let state = normalized('embeddings.norm', reshape(input('rows', elementTypes.float), -1, WIDTH))
  for (let layer = 0; layer < LAYERS; layer++) {
    const name = `layers.${layer}`
    const needed = (value: string): string => (layer === LAYERS - 1 ? slice(value, 0, 0, 1) : value)
    const before = layer === 0 ? state : normalized(`${name}.attn_norm`, state)
    const mixed = attention(`${name}.attn`, before, layer % 3 === 0 ? global : local)
    state = apply('Add', [needed(state), product(`${name}.attn.Wo`, needed(mixed))])
    state = apply('Add', [state, feedForward(`${name}.mlp`, normalized(`${name}.mlp_norm`, state))])
  }
  return normalized('final_norm', state)
}
