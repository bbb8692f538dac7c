/** The rows of `api_token`: API tokens, and the grants of apps that signed in by OAuth. */

import type { ContextWith } from '../../base/feature.ts'
import { type ApiToken, isLimited } from '../../contract/api/tokens.ts'
import type { Did } from '../../contract/ids.ts'
import { openCell, sealCell } from '../../log/cells.ts'

/** The parts of a grant that only the node may know. */
export interface GrantState {
  /** Signs its access and refresh tokens. */
  key: Uint8Array
  /** The nonce of the refresh token that was used last. */
  refreshed: string
}
export interface StoredToken {
  readonly account: Did
  readonly token: ApiToken
  readonly grant?: GrantState | undefined
}
/** Releases up to 0.9.0 wrote no `version`. */
type Cell = ApiToken & { grant?: GrantState; version?: 2 }
interface Row {
  id: string
  did: Did
  used: number | null
  sealed: Uint8Array
}
export type TokenStore = ReturnType<typeof createTokenStore>

const select = 'SELECT t.id, a.did, t.used, t.sealed FROM api_token t JOIN account a ON a.id = t.account'

/** Up to 0.9.0, `read` included messages and secret links, except through MCP. Such a token keeps both. */
function withEarlierRights(token: ApiToken): ApiToken {
  if (!token.scopes.includes('read') || token.connector || isLimited(token)) return token
  return { ...token, scopes: [...token.scopes, 'messages'], ...(!token.scopes.includes('share') && { secretLinks: true }) }
}

export function createTokenStore({ reader, writer, accountOf, keysOf }: ContextWith<'storage'>) {
  /**
   * The tokens in use, by digest. Only the process that has an account open changes its tokens, and each change empties this
   * before it returns, so a revocation applies at once. Unknown digests are not kept.
   */
  const opened = new Map<string, StoredToken>()
  let changes = 0
  function forget(): void {
    opened.clear()
    changes++
  }

  function open({ id, did, used, sealed }: Row): StoredToken {
    const { grant, version, ...token } = openCell<Cell>(keysOf(accountOf(did).id), `api_token/${did}/${id}`, sealed)
    return { account: did, token: { ...(version ? token : withEarlierRights(token)), lastUsed: used }, grant }
  }
  const seal = ({ account, token, grant }: StoredToken): Uint8Array =>
    sealCell(keysOf(accountOf(account).id), `api_token/${account}/${token.id}`, { ...token, version: 2, ...(grant && { grant }) })
  /** Returns whether the row exists. */
  async function change(statement: string, values: (number | Uint8Array)[], account: Did, id: string): Promise<boolean> {
    const sql = `${statement} WHERE account = ? AND id = ?`
    const [result] = await writer.execute([{ sql, parameters: [...values, accountOf(account).id, id] }]).finally(forget)
    return Boolean(result?.count)
  }

  return {
    /** The owner is known without its keys, which a suspended account may lack. */
    async find(digest: Uint8Array): Promise<{ account: Did; open(): StoredToken } | undefined> {
      const key = digest.toHex()
      const known = opened.get(key)
      if (known) return { account: known.account, open: () => known }
      const before = changes
      const row = await reader.get<Row>(`${select} WHERE t.hash = ?`, [digest])
      if (!row) return undefined
      function openAndKeep(found: Row): StoredToken {
        const stored = open(found)
        // The row may have been changed since it was read.
        if (changes === before) opened.set(key, stored)
        return stored
      }
      return { account: row.did, open: () => openAndKeep(row) }
    },
    /** Call it when an account closes or opens, because another process may change its tokens in between. */
    forget,
    all: async (account: Did): Promise<StoredToken[]> =>
      (await reader.all<Row>(`${select} WHERE a.did = ?`, [account])).map(open),
    async insert(stored: StoredToken, digest: Uint8Array): Promise<void> {
      const parameters = [accountOf(stored.account).id, stored.token.id, digest, seal(stored)]
      await writer.execute([{ sql: 'INSERT INTO api_token (account, id, hash, sealed) VALUES (?, ?, ?, ?)', parameters }])
    },
    update: (stored: StoredToken) => change('UPDATE api_token SET sealed = ?', [seal(stored)], stored.account, stored.token.id),
    markUsed: (account: Did, id: string, time: number) => change('UPDATE api_token SET used = ?', [time], account, id),
    delete: (account: Did, id: string) => change('DELETE FROM api_token', [], account, id),
  }
}
