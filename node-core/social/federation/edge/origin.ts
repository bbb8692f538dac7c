/** The edge's requests to its origin. They carry nothing from the reader's request but the path. */
import { hash } from 'node:crypto'
import { VivimError } from '../../../contract/errors.ts'
import { postLimits } from '../../../contract/social/post.ts'
import type { Clock } from '../../../ports/clock.ts'
import { STATEMENT_PREFIX, type VerifiedStatement, verifyStatement } from './statement.ts'

/** Errors: `peer-unreachable`, `too-large`. */
export type GetFromOrigin = (path: string, limit: number) => Promise<{ status: number; body: Buffer }>

export interface Origin {
  /** Undefined if the path is not public. Errors: `peer-unreachable`, `peer-failed`, `proof-invalid`, `too-large`. */
  statement(path: string): Promise<VerifiedStatement | undefined>
  /** Errors: `peer-unreachable`, `blob-mismatch`, `too-large`. */
  file(path: string, sha256: string): Promise<Buffer>
}

const MAX_STATEMENT_BYTES = 8 << 20

/** `authors` lists the accounts to serve. Empty means all. */
export const createOrigin = (get: GetFromOrigin, clock: Clock, authors: readonly string[]): Origin => ({
  async statement(path) {
    const { status, body } = await get(STATEMENT_PREFIX + path, MAX_STATEMENT_BYTES)
    // A tunnel may answer 404 for a sleeping node, so only the node's own errors count.
    if (status >= 400 && /"urn:vivim:error:(?:not-found|bad-request)"/.test(body.toString())) return undefined
    if (status !== 200) throw new VivimError('peer-failed')
    const statement = verifyStatement(body, path, clock.now())
    return authors.length === 0 || authors.includes(statement.account) ? statement : undefined
  },
  async file(path, sha256) {
    const { body } = await get(path, postLimits.packageBytes)
    if (hash('sha256', body) !== sha256) throw new VivimError('blob-mismatch')
    return body
  },
})
