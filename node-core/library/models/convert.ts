/**
 * Builds a model's installed files, with 8-bit weights, from its published ones. A graph reads one text per run, without padding.
 * The result is the same on every machine, and `files.ts` pins its hashes, so any change to it needs new hashes there.
 */
import type { ModelId } from '../../contract/api/models.ts'
import { distilbert } from './distilbert.ts'
import { quantize, tensorsOf } from './layers.ts'
import { modernbert } from './modernbert.ts'
import { writeOnnx } from './onnx.ts'

/** The files have the keys of `installed` in `files.ts`. */
export function convert(model: ModelId, tokenizer: Buffer, safetensors: Buffer): Record<string, Uint8Array> {
  const tensors = tensorsOf(safetensors)
  if (model === 'names') return { vocabulary: tokenizer, graph: writeOnnx((graph) => distilbert(graph, tensors)) }
  const ids: Record<string, number> = JSON.parse(tokenizer.toString()).model.vocab
  const tokens = Object.entries(ids).sort((a, b) => a[1] - b[1])
  // The graph normalizes each row first, so the table needs no scales.
  const { integers } = quantize(tensors('embeddings.tok_embeddings.weight'), 127, false)
  return {
    vocabulary: Buffer.from(tokens.map(([token]) => token).join('\n')),
    table: new Uint8Array(integers.buffer),
    graph: writeOnnx((graph) => modernbert(graph, tensors)),
  }
}
