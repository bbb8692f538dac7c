// @ts-check
// Makes `node:v8` behave as in Electron 43 and later: it writes format 16, which Node 26 refuses, and reads 15 and 16.
// The two differ only for buffers of 4 GiB and more.
import { syncBuiltinESMExports } from 'node:module'
import v8 from 'node:v8'

const { serialize, deserialize } = v8
Object.assign(v8, {
  serialize: (/** @type {unknown} */ value) => serialize(value).fill(16, 1, 2),
  deserialize: (/** @type {Uint8Array} */ bytes) => deserialize(Buffer.from(bytes).fill(15, 1, 2)),
})
syncBuiltinESMExports()
