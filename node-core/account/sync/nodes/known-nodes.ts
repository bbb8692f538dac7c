/** Stores the nodes this one replicates with. Their addresses are encrypted. */

import { decode, encode } from '@ipld/dag-cbor'
import { z } from 'zod'
import { did } from '../../../contract/api/fields.ts'
import { VivimError } from '../../../contract/errors.ts'
import { type Did, fromBase32, toBase32 } from '../../../contract/ids.ts'
import { parsePeerUrl, peerUrlOf } from '../../../contract/peer-url.ts'
import type { Sealer } from '../../../ports/sealer.ts'
import type { Query, Reader } from '../../../ports/storage.ts'
import { defineMigration } from '../../../util/define-migration.ts'

/** `name`: 16 random bytes. */
export const nodesMigration = defineMigration(
  `
CREATE TABLE other_node (
  account INTEGER NOT NULL,
  name BLOB NOT NULL,
  added INTEGER NOT NULL,
  sealed BLOB NOT NULL,
  PRIMARY KEY (account, name)
) STRICT, WITHOUT ROWID;
`,
  { other_node: 'kept' },
)

export interface KnownNode {
  /** 26 characters. */
  readonly id: string
  /** Scheme, host and port. */
  readonly url: string
  /** Its own DID. */
  readonly instance: Did
  /** Milliseconds since 1970. */
  readonly added: number
  /** The pinned root certificate (DER), if the user confirmed one. No other CA is then trusted. */
  readonly authority?: Uint8Array | undefined
  /** It has published its address in the log. Such an entry is neither stored nor listed. */
  readonly isPublished?: true
}
const content = z.object({ url: z.string(), instance: did, authority: z.instanceof(Uint8Array).optional() })
const associatedDataOf = (account: number, name: Uint8Array): string => `other_node/${account}/${name.toHex()}/sealed`

/** Errors: `seal-broken`. */
export async function readNodes(reader: Reader, account: { id: number; sealer: Sealer }): Promise<KnownNode[]> {
  const rows = await reader.all<{ name: Uint8Array; added: number; sealed: Uint8Array }>(
    'SELECT name, added, sealed FROM other_node WHERE account = ? ORDER BY added, name',
    [account.id],
  )
  return rows.map(({ name, added, sealed }) => {
    const opened = account.sealer.open(associatedDataOf(account.id, name), sealed)
    return { id: toBase32(name), added, ...content.parse(decode(opened)) }
  })
}

export function putNode(account: { id: number; sealer: Sealer }, node: KnownNode): Query {
  const { id, added, url, instance, authority } = node
  const name = fromBase32(id)
  const kept = encode({ url, instance, ...(authority ? { authority } : {}) })
  return {
    sql: 'INSERT INTO other_node (account, name, added, sealed) VALUES (?, ?, ?, ?)',
    parameters: [account.id, name, added, account.sealer.seal(associatedDataOf(account.id, name), kept)],
  }
}

export const dropNode = (account: number, id: string): Query => ({
  sql: 'DELETE FROM other_node WHERE account = ? AND name = ?',
  parameters: [account, fromBase32(id)],
})

/** Parses a node address or pairing link into an origin and optional secret. Error: `bad-request`. */
export function parseNodeAddress(text: string): { url: string; secret: string | undefined } {
  let url: URL
  try {
    url = new URL(text.includes('://') ? text : `http://${text}`)
  } catch (cause) {
    throw new VivimError('bad-request', 'Invalid node address. Example: http://192.168.1.5:4747.', { cause })
  }
  const plain = (url.protocol === 'http:' || url.protocol === 'https:') && url.username === '' && url.password === ''
  const peer = parsePeerUrl(text)
  if (!peer && (!plain || url.pathname !== '/' || url.search !== ''))
    throw new VivimError('bad-request', 'A node address has only a scheme, host and port, like http://192.168.1.5:4747.')
  const secret = /^#pair=([A-Za-z0-9_-]{43})$/.exec(url.hash)?.[1]
  if (url.hash !== '' && secret === undefined)
    throw new VivimError('bad-request', 'Invalid pairing link. Run “vivim pair” on the other node to get one.')
  return { url: peer ? peerUrlOf(peer.id, peer.addresses) : url.origin, secret }
}
