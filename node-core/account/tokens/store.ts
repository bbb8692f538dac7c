/** The rows of `api_token`: API tokens, and the grants of apps that signed in by OAuth. */

import type { ContextWith } from '../../base/feature.ts'
import type { ApiToken } from '../../contract/api/tokens.ts'
import type { Did } from '../../contract/ids.ts'
import { openCell, sealCell } from '../../log/cells.ts'
import type { AccountKeys } from '../../ports/sealer.ts'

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
type Cell = ApiToken & { grant?: GrantState }
interface Row {
  id: string
  did: Did
  used: number | null
  sealed: Uint8Array
}
export type TokenStore = ReturnType<typeof createTokenStore>

const select = 'SELECT t.id, a.did, t.used, t.sealed FROM api_token t JOIN account a ON a.id = t.account'

export function createTokenStore({ reader, writer, accountOf, keysOf }: ContextWith<'storage'>) {
  /** Each request reads its token's row, so a revocation applies at once. Only decrypting the same row again is saved. */
  const lastOpened = new WeakMap<AccountKeys, Pick<Row, 'id' | 'sealed'> & { cell: Cell }>()

  function open({ id, did, used, sealed }: Row): StoredToken {
    const keys = keysOf(accountOf(did).id)
    const last = lastOpened.get(keys)
    const isSame = last?.id === id && Buffer.compare(last.sealed, sealed) === 0
    const cell = isSame ? last.cell : openCell<Cell>(keys, `api_token/${did}/${id}`, sealed)
    lastOpened.set(keys, { id, sealed, cell })
    const { grant, ...token } = cell
    return { account: did, token: { ...token, lastUsed: used }, grant }
  }
  const seal = ({ account, token, grant }: StoredToken): Uint8Array =>
    sealCell(keysOf(accountOf(account).id), `api_token/${account}/${token.id}`, { ...token, ...(grant && { grant }) })
  /** Returns whether the row exists. */
  async function change(statement: string, values: (number | Uint8Array)[], account: Did, id: string): Promise<boolean> {
    const sql = `${statement} WHERE account = ? AND id = ?`
    const [result] = await writer.execute([{ sql, parameters: [...values, accountOf(account).id, id] }])
    return Boolean(result?.count)
  }

  return {
    /** The owner is known without its keys, which a suspended account may lack. */
    async find(digest: Uint8Array): Promise<{ account: Did; open(): StoredToken } | undefined> {
      const row = await reader.get<Row>(`${select} WHERE t.hash = ?`, [digest])
      return row && { account: row.did, open: () => open(row) }
    },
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
