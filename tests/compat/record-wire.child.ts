/**
 * Loaded with `--import` into a built node. Appends every message body, reply and envelope that the node encodes to
 * `wire.jsonl` in its working directory. It wraps four functions of the bundle, which is not minified.
 */
import { appendFileSync } from 'node:fs'
import { registerHooks } from 'node:module'

const record = (part: string, type: string, bytes: Uint8Array): void =>
  appendFileSync('wire.jsonl', `${JSON.stringify({ part, type, bytes: Buffer.from(bytes).toString('base64') })}\n`)
Object.assign(globalThis, { wire: { record, names: new Map() } })

const wrappers = {
  // Kinds share schemas, so each gets a copy by which `encodeBody` can name it.
  'var defineMessage =': `{
    const named = (schema, part, type) => { const copy = schema.clone(); wire.names.set(copy, [part, type]); return copy }
    defineMessage = (type, schema) => ({ type, schema: named(schema, 'body', type) })
    defineRequest = (type, schema, reply) => ({ ...defineMessage(type, schema), reply: named(reply, 'reply', type) })
  }`,
  'function encodeBody(': `{
    const encode = encodeBody
    encodeBody = (schema, ...rest) => { const bytes = encode(schema, ...rest); wire.record(...wire.names.get(schema), bytes); return bytes }
  }`,
  'function sealEnvelope(': `{
    const seal = sealEnvelope
    sealEnvelope = async (...args) => { const bytes = await seal(...args); wire.record('envelope', args[2].type, bytes); return bytes }
  }`,
}

registerHooks({
  load(url, context, next) {
    const loaded = next(url, context)
    if (!url.includes('/out/node/')) return loaded
    const source = Buffer.from(loaded.source as Uint8Array).toString()
    const added = Object.entries(wrappers).flatMap(([marker, code]) => (source.includes(marker) ? code : []))
    return { ...loaded, source: [source, ...added].join('\n;') }
  },
})
