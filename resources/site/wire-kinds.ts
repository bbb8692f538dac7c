/** Finds every kind of message, request and statement that a checkout defines. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Kind, RequestKind } from '../../node-core/network/delivery/wire/message.ts'

/** `purpose` and `since` come from the comment above the definition, and are empty without one. */
export type WireKind = Kind<unknown> & Partial<RequestKind<unknown, unknown>> & { purpose: string; since: string }
/** DAG-CBOR in base64, by message type. Only requests have a reply. */
export type WireSamples = Record<string, { body: string; reply?: string }>

const definition = /^(?:\/\*\*((?:(?!\*\/).)*)\*\/\n)?(?:export )?const (\w+) = define(?:Message|Request|Statement)\(/gms

export async function wireKinds(checkout: string): Promise<Map<string, WireKind>> {
  const kinds = new Map<string, WireKind>()
  for (const file of globSync('node-core/**/*.ts', { cwd: checkout, exclude: ['**/*.test.ts'] })) {
    const path = join(checkout, file)
    for (const [, comment = '', name = ''] of readFileSync(path, 'utf8').matchAll(definition)) {
      const kind: Kind<unknown> | undefined = (await import(pathToFileURL(path).href))[name]
      if (!kind) throw new Error(`${file} must export ${name}, for the reference of messages.`)
      const [purpose = '', since = ''] = comment.replaceAll('\n *', '').split('@since')
      kinds.set(kind.type, { ...kind, purpose: purpose.trim(), since: since.trim() })
    }
  }
  return kinds
}
