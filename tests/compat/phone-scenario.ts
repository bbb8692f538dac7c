/** Saves and loads a phone's browser database, with its keys. The importing file provides IndexedDB. */
import { deserialize, serialize } from 'node:v8'
import { gunzipSync, gzipSync } from 'node:zlib'
import { Dexie } from 'dexie'
import type { PairedDevice } from '../../renderer/device/key.ts'
import { phoneOf } from '../kit/nodes/phone-layer.ts'
import type { ProcessNode } from '../kit/nodes/process-node.ts'

const DATABASE = 'vivim-held'
interface SavedPhone {
  version: number
  tables: { name: string; schema: string; rows: object[] }[]
  device: object
}

async function mapFields<T extends object>(value: object, change: (field: unknown) => unknown): Promise<T> {
  return Object.fromEntries(await Promise.all(Object.entries(value).map(async ([name, field]) => [name, await change(field)])))
}
const withExportedKeys = (value: object): Promise<object> =>
  mapFields(value, async (field) =>
    field instanceof CryptoKey
      ? { jwk: await crypto.subtle.exportKey('jwk', field), algorithm: field.algorithm.name, usages: field.usages }
      : field,
  )
const withImportedKeys = <T extends object>(value: object): Promise<T> =>
  mapFields(value, (field) => {
    const { jwk, algorithm, usages } = Object(field)
    return jwk ? crypto.subtle.importKey('jwk', jwk, algorithm, false, usages) : field
  })

/** Pairs a phone, lets it copy the node's posts and chats, and leaves a note and a message unsent. It runs this checkout's code. */
export async function recordPhone(node: ProcessNode, chat: string): Promise<Buffer> {
  const generate = crypto.subtle.generateKey.bind(crypto.subtle)
  // A browser's keys cannot be exported, but a fixture must hold them.
  Object.assign(crypto.subtle, { generateKey: (kind: never, _: boolean, usages: never) => generate(kind, true, usages) })
  const phone = await phoneOf({ ...node, url: node.origin })
  await phone.visit()
  await phone.call('notes.create', { text: 'Noted on the phone' })
  await phone.call('chats.send', { chat, text: 'Queued on the phone' })
  phone.close()
  const database = await new Dexie(DATABASE).open()
  const tables = await Promise.all(
    database.tables.map(async (table) => ({
      name: table.name,
      schema: [table.schema.primKey, ...table.schema.indexes].map(({ src }) => src).join(),
      rows: await Promise.all((await table.toArray()).map(withExportedKeys)),
    })),
  )
  const saved: SavedPhone = { version: database.verno, tables, device: await withExportedKeys(phone.device) }
  database.close()
  return gzipSync(serialize(saved))
}

/** Writes the recorded database, and returns the device that it belongs to. */
export async function loadPhone(recorded: Buffer): Promise<PairedDevice> {
  const { version, tables, device }: SavedPhone = deserialize(gunzipSync(recorded))
  const database = new Dexie(DATABASE)
  database.version(version).stores(Object.fromEntries(tables.map(({ name, schema }) => [name, schema])))
  for (const { name, rows } of tables) await database.table(name).bulkPut(await Promise.all(rows.map(withImportedKeys)))
  database.close()
  return await withImportedKeys(device)
}
