/** The name model's graph. It gives each token's probabilities for the nine labels. */
import { layersOf, quantize, type Tensors } from './layers.ts'
import { elementTypes, type Graph } from './onnx.ts'

const LAYERS = 6
const HEADS = 12
const HEAD_SIZE = 64

export function distilbert(graph: Graph, tensor: Tensors): string {
  const { input, constant, apply } = graph
  const { floats, reshape, product } = layersOf(graph, tensor)
  const normalizedSum = (name: string, ...terms: string[]): string =>
    apply('LayerNormalization', [apply('Add', terms), floats(`${name}.weight`), floats(`${name}.bias`)], {
      epsilon: { float: 1e-12 },
    })
  const linear = (name: string, value: string): string => apply('Add', [product(name, value), floats(`${name}.bias`)])

  function attention(name: string, value: string): string {
    const heads = (part: string, perm: number[]): string =>
      apply('Transpose', [reshape(linear(`${name}.${part}`, value), -1, HEADS, HEAD_SIZE)], { perm })
    const scores = apply('MatMul', [heads('q_lin', [1, 0, 2]), heads('k_lin', [1, 2, 0])])
    const weights = apply('Softmax', [apply('Div', [scores, constant(Float32Array.of(Math.sqrt(HEAD_SIZE)))])])
    const mixed = apply('Transpose', [apply('MatMul', [weights, heads('v_lin', [1, 0, 2])])], { perm: [1, 0, 2] })
    return linear(`${name}.out_lin`, reshape(mixed, -1, HEADS * HEAD_SIZE))
  }

  const ids = input('ids')
  const words = quantize(tensor('distilbert.embeddings.word_embeddings.weight'), 127, false)
  const embedded = apply('Mul', [
    apply('Cast', [apply('Gather', [constant(words.integers, words.shape), ids])], { to: elementTypes.float }),
    apply('Gather', [constant(words.scales, [words.scales.length, 1]), ids]),
  ])
  const positions = apply('Gather', [floats('distilbert.embeddings.position_embeddings.weight'), input('positions')])
  let state = normalizedSum('distilbert.embeddings.LayerNorm', embedded, positions)
  for (let layer = 0; layer < LAYERS; layer++) {
    const name = `distilbert.transformer.layer.${layer}`
    state = normalizedSum(`${name}.sa_layer_norm`, state, attention(`${name}.attention`, state))
    const expanded = apply('Gelu', [linear(`${name}.ffn.lin1`, state)])
    state = normalizedSum(`${name}.output_layer_norm`, state, linear(`${name}.ffn.lin2`, expanded))
  }
  return apply('Softmax', [apply('Gemm', [state, floats('classifier.weight'), floats('classifier.bias')], { transB: 1 })])
}
