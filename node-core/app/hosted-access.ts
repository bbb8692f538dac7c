/** Applies the hosted user's role to every API call: the rate limit, suspension, permitted methods and what they reveal. */

import type { Api } from '../contract/api/index.ts'
import { VivimError } from '../contract/errors.ts'
import type { Did } from '../contract/ids.ts'
import type { FilesBody, Output, UploadBody } from '../contract/method.ts'
import { problemKindOf } from '../contract/problem-kinds.ts'
import type { Answer, Dispatch } from '../dispatch/dispatch.ts'
import { stagedBytes } from '../library/imports/staged.ts'
import type { Hosting } from '../operations/hosting/hosting.ts'
import { userMayCall } from '../operations/hosting/rules.ts'
import { createRateLimiter } from '../util/rate-limiter.ts'
import { stagingDirectory } from './storage/files.ts'
import type { StoreWith } from './storage/store.ts'

type Call = Parameters<Dispatch['call']>

export function restrictHostedUsers(
  dispatch: Dispatch,
  hosting: Hosting,
  store: StoreWith<'accountOf' | 'clock' | 'config' | 'reader'>,
  hosted: ReadonlySet<string>,
): Dispatch {
  /** One process serves an account, so its count needs no sharing in a cluster. */
  const mayCall = createRateLimiter(store.clock, store.config.userRateLimit, 60_000)
  /** Bytes of the uploads in progress, by account. */
  const uploading = new Map<Did, number>()

  /** Uploads wait on disk before they are imported, so together they must fit in the quota. */
  async function uploadWithinQuota(account: Did, body: UploadBody | FilesBody, ...[name, input, caller, context]: Call) {
    const { id } = store.accountOf(account)
    const row = await store.reader.get<{ quota: number }>('SELECT quota FROM account WHERE id = ?', [id])
    if (!row?.quota) return await dispatch.call(name, input, caller, context)
    const room = row.quota - (await stagedBytes(store.reader, stagingDirectory(store.config.dataDirectory), id))
    let own = 0
    const count = (bytes: number): number => {
      own += bytes
      const total = (uploading.get(account) ?? 0) + bytes
      if (total > 0) uploading.set(account, total)
      else uploading.delete(account)
      return total
    }
    async function* limit(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
      for await (const piece of pieces) {
        if (count(piece.length) > room) throw new VivimError('quota-exceeded', 'The upload is larger than the quota allows.')
        yield piece
      }
    }
    async function* limitEach(files: FilesBody['files']): FilesBody['files'] {
      for await (const file of files) yield { ...file, bytes: limit(file.bytes) }
    }
    const limited = 'files' in body ? { files: limitEach(body.files) } : { ...body, bytes: limit(body.bytes) }
    try {
      return await dispatch.call(name, input, caller, { signal: context.signal, body: limited })
    } finally {
      count(-own)
    }
  }

  async function callAsUser(account: Did, ...call: Call): Promise<Answer> {
    const [name, , , { body }] = call
    if (!mayCall(account)) throw new VivimError('too-many-requests', 'This account has made too many requests. Wait a minute.')
    const state = await hosting.stateOf(account)
    if (state.state !== 'active') throw new VivimError('account-suspended')
    const method = dispatch.methods[name]
    if (method && !userMayCall(hosted, name, method, state))
      throw new VivimError('forbidden', 'Only the node’s operator can do this.')
    if (body && /^(?:imports|uploads)\./.test(name)) return await uploadWithinQuota(account, body, ...call)
    const answer = await dispatch.call(...call)
    if (name === 'problems.list') return ownProblems(answer as ProblemList)
    return name === 'status.get' ? withoutNodeDetails(answer as Status) : answer
  }

  /** The account is known only from the result. A session that is withheld here has no token and cannot be used. */
  async function signIn(...call: Call): Promise<Answer> {
    const answer = await dispatch.call(...call)
    const { account } = answer as { account?: Did }
    if (account && !(await hosting.isActive(account))) throw new VivimError('account-suspended')
    return answer
  }

  return {
    ...dispatch,
    call(...call) {
      const [name, , caller] = call
      if (caller.kind === 'session' && caller.account !== hosting.operator) return callAsUser(caller.account, ...call)
      return name.startsWith('auth.') ? signIn(...call) : dispatch.call(...call)
    },
  }
}

type Status = Output<Api['status.get']>

/** Removes server paths, internal addresses and anything that names another account. */
function withoutNodeDetails({ commandOptions = '', ...status }: Status): Status {
  return {
    ...status,
    address: null,
    commandOptions: '',
    integrity: { ...status.integrity, problems: [] },
    warnings: status.warnings
      .filter(({ code }) => code !== 'keys-missing')
      .map(({ code, text }) => ({ code, text: commandOptions ? text.replaceAll(commandOptions, '') : text })),
  }
}

type ProblemList = Output<Api['problems.list']>

/** Removes the node's own problems, and the server's paths from the commands. */
const ownProblems = ({ items, next }: ProblemList): ProblemList => ({
  next,
  items: items.flatMap((problem) => {
    const kind = problemKindOf(problem.kind)
    return kind && !kind.isOfNode ? { ...problem, action: kind.action } : []
  }),
})
