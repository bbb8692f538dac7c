/** Access for AI assistants: runs and logs MCP tool calls, and serves streamable HTTP at `/mcp`. */

import type { FastifyReply, FastifyRequest } from 'fastify'
import { LRUCache } from 'lru-cache'
import type { Tokens } from '../../account/tokens/index.ts'
import type { ContextWith, Feature } from '../../base/feature.ts'
import type { conversations } from '../../contract/api/library/conversations.ts'
import { type Access, type assistant, readsNothing } from '../../contract/api/tokens.ts'
import { isVivimError, toProblem, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { decoded, type Handler } from '../../contract/method.ts'
import { problemKinds } from '../../contract/problem-kinds.ts'
import { type Limits, readWithin, type ScopeOf } from '../../contract/scope.ts'
import type { ReadMemory } from '../../library/memory/index.ts'
import { type Groups, isSession, shownQuestions } from '../../library/projects/index.ts'
import type { AssistantText } from '../../library/redaction/index.ts'
import { foreground } from '../../util/foreground.ts'
import { entryLimit } from '../../util/lru-limit.ts'
import { type Connectors, MCP_PATH } from '../connectors/index.ts'
import type { ApiCall, CatchUp, OnAccess } from '../host.ts'
import { type Activity, type ActivityDeps, createActivity } from './activity.ts'
import { withSwitchedCircles } from './circles.ts'
import {
  DAMAGED,
  DISK_FULL,
  DOWNLOAD_CLOSED,
  NOT_CURRENT,
  NOT_KEPT,
  NOT_SYNCED,
  SESSIONS_CLOSED,
  type ToolResult,
} from './results.ts'
import type { SessionReads } from './session-tools.ts'
import { isSharedTool, refusalOf, type ToolName, toolDefinitions } from './tool-definitions.ts'
import { createTools, type ToolDeps } from './tools.ts'
import { createTranscriptCache } from './transcript.ts'
import type { ConnectorSaves } from './writing-tools.ts'

interface AssistantDeps extends ActivityDeps {
  tokens: Pick<Tokens, 'verify'>
  connectors: Pick<Connectors, 'challengeAt'>
  sessions: SessionReads
  groupsOf(account: number): Promise<Groups>
  detailOf: Handler<Detail['conversations.get']>
  scopeOf: ScopeOf
  readMemory: ReadMemory
  onAccess: OnAccess
  catchUp: CatchUp
  /** Whether conversations of another computer may be missing. */
  isIncomplete(account: Did): Promise<boolean>
  /** Repeats a read that met damaged data, after a check. */
  retrying<T>(account: Did, read: () => Promise<T>): Promise<T>
  isDamaged(account: Did): Promise<boolean>
  apiOf(account: Did, limits: Limits): ApiCall
}
/** The owner's answer also says what assistants can read, so this feature wraps that method. */
type Detail = Pick<typeof conversations, 'conversations.get'>

export interface Assistant extends Feature<typeof assistant & Detail> {
  /** Forgets what was read from conversations. */
  release(): void
  readonly countRead: Activity['countRead']
  readonly isDamaged: AssistantDeps['isDamaged']
  readonly apiOf: AssistantDeps['apiOf']
  readonly readMemory: ReadMemory
  /** Says that something waits for the user's answer. It depends on no query, so it tells nothing of what is closed. */
  unansweredNote(account: Did, limits: Limits): Promise<AssistantText | undefined>
  /** Imports the newest sessions. Returns what to tell an assistant if some are missing. */
  catchUp(account: Did): Promise<AssistantText | undefined>
  /** Runs a tool, and adds that to the user's activity log. */
  run(account: Did, access: Access, tool: ToolName, input: Record<string, unknown>): Promise<ToolResult>
}

/** The conversations of which a result holds more than the title. */
function conversationsReadIn({ conversation, items }: ToolResult): string[] {
  const read = Array.isArray(items)
    ? items.map((item) => (item.text ?? item.ended ?? item.outcome ?? item.asked) && (item.conversation ?? conversation))
    : []
  return [...new Set(read.filter(Boolean))]
}

export function createAssistant(
  context: ContextWith<'after' | 'clock' | 'config' | 'failed' | 'problems' | 'random' | 'storage'>,
  {
    tokens,
    connectors,
    sessions,
    groupsOf,
    detailOf,
    scopeOf,
    readMemory,
    onAccess,
    catchUp: importNewest,
    retrying,
    isDamaged,
    isIncomplete,
    apiOf,
    titleOf,
    nameOfToken,
  }: AssistantDeps,
): Assistant {
  const activity = createActivity(context, { titleOf, nameOfToken })

  const transcripts = createTranscriptCache()
  const briefItems = new LRUCache<string, ToolResult>(entryLimit(500))
  function release(): void {
    transcripts.clear()
    briefItems.clear()
  }
  const recentSaves = new LRUCache<string, true>(entryLimit(1000))
  const savesOf = (account: Did, grant: string): ConnectorSaves => ({
    add: (conversation) => void recentSaves.set(`${grant}/${conversation}`, true),
    has: (conversation) => recentSaves.has(`${grant}/${conversation}`),
    call: apiOf(account, {}),
  })
  const depsOf = (account: Did, limits: Limits, grant: string | undefined): ToolDeps => ({
    connectorSaves: grant ? savesOf(account, grant) : undefined,
    call: apiOf(account, limits),
    groupsOf,
    sessions,
    caller: { account, scope: scopeOf(account, limits) },
    readMemory: (asked) => readMemory(account, asked),
    transcripts,
    briefItems,
    unansweredNote: () => unansweredNote(account, limits),
    now: () => context.clock.now(),
  })

  const unansweredNote: Assistant['unansweredNote'] = async (account, { reads }) => {
    const { id } = context.accountOf(account)
    // Questions about deleted conversations are left out, so that the assistant does not learn of a deletion.
    const questions = (await shownQuestions(context.reader, id, await groupsOf(id))).filter(({ reason }) => reason !== 'deleted')
    if (questions.some(({ reason }) => reason !== 'download')) return SESSIONS_CLOSED
    return questions.length > 0 && reads !== 'sessions' ? DOWNLOAD_CLOSED : undefined
  }

  async function catchUp(account: Did): Promise<AssistantText | undefined> {
    const isCurrent = await importNewest(account)
    const stops = (await context.problems.reported(account)).filter(({ kind }) => problemKinds[kind].losesHistory)
    if (stops.length > 0) return stops.some(({ kind }) => kind === 'disk-full') ? DISK_FULL : NOT_KEPT
    if (!isCurrent) return NOT_CURRENT
    return (await isIncomplete(account)) ? NOT_SYNCED : undefined
  }

  async function runTool(
    account: Did,
    given: Access,
    tool: ToolName,
    input: Record<string, unknown>,
    grant?: string,
  ): Promise<ToolResult> {
    const log = (subject: unknown, error: string | null, read: string[] = []): Promise<void> =>
      activity.add(account, { client: given.name, tool, subject: String(subject ?? '').slice(0, 200), error, read })
    try {
      const access = isSharedTool(tool) ? await withSwitchedCircles(apiOf(account, given), given) : given
      const refusal = refusalOf(tool, access.scopes, !!access.circles?.length)
      if (refusal) throw new VivimError('forbidden', refusal)
      const parsed = toolDefinitions[tool].input.safeParse(input)
      if (!parsed.success) throw new VivimError('bad-request', 'The input does not match the tool’s schema.')
      await onAccess(account, access)
      const notCurrent = !isSharedTool(tool) && toolDefinitions[tool].scope === 'read' && (await catchUp(account))
      // The cast is safe: the schema and the tool were looked up by the same name.
      const work = () => createTools(depsOf(account, access, grant), access)[tool](parsed.data as never)
      const result = await (toolDefinitions[tool].scope === 'read'
        ? retrying(account, () => readWithin(scopeOf(account, access), work))
        : work())
      await log(input.query ?? input.path ?? result.conversation ?? result.draft ?? input.post, null, conversationsReadIn(result))
      const damaged = tool === 'search' && (await isDamaged(account)) && DAMAGED
      return { ...result, ...(notCurrent && { notCurrent }), ...(damaged && { damaged }) }
    } catch (error) {
      await log(input.query ?? input.path ?? input.conversation ?? input.post, toProblem(error).code)
      throw error
    }
  }

  /** Pauses background work, such as the scan for credentials, because a user is waiting for the assistant's answer. */
  const run: typeof runTool = (...call) => foreground.run(() => runTool(...call))

  async function authenticate({ headers, hostName }: FastifyRequest, reply: FastifyReply): ReturnType<Tokens['verify']> {
    const secret = /^Bearer (\S{1,200})$/i.exec(headers.authorization ?? '')?.[1]
    try {
      if (!secret) throw new VivimError('unauthenticated', 'Send an API token as a bearer token.')
      return await tokens.verify(secret, `https://${hostName}${MCP_PATH}`)
    } catch (error) {
      const challenge = isVivimError(error, 'unauthenticated') && (await connectors.challengeAt(hostName))
      if (challenge) reply.header('www-authenticate', secret ? `${challenge}, error="invalid_token"` : challenge)
      throw error
    }
  }

  return {
    run,
    release,
    unansweredNote,
    apiOf,
    readMemory,
    isDamaged,
    catchUp,
    closeAccount: release,
    countRead: activity.countRead,
    flush: activity.flush,
    async stop() {
      release()
      await activity.flush()
    },
    handlers: {
      'assistant.call': ({ tool, input, ...access }, { account }) => run(account, access, tool, input),
      'assistant.activity': (page, { account }) => activity.list(account, page),
      async 'conversations.get'(input, call) {
        const detail = decoded(await detailOf(input, call))
        if ((await call.scope()).open) return detail
        const groups = await groupsOf(context.accountOf(call.account).id)
        const isClosed = detail.private || detail.awaitsAnswer
        const reads = isClosed ? 'none' : isSession(groups, detail.id, detail.source, detail.projectId) ? 'sessions' : 'all'
        return { ...detail, assistants: { reads, lastRead: await activity.lastRead(call.account, detail.id) } }
      },
    },
    async routes(app) {
      // The endpoint is stateless: there is no session to delete and no stream to open.
      app.route({
        method: ['GET', 'DELETE'],
        url: MCP_PATH,
        handler(_request, reply) {
          reply.header('allow', 'POST')
          throw new VivimError('method-not-allowed')
        },
      })
      app.post(MCP_PATH, async (request, reply) => {
        const { account, token } = await authenticate(request, reply)
        if (readsNothing(token)) throw new VivimError('forbidden', 'This token can only add conversations.')
        if (Array.isArray(request.body)) throw new VivimError('bad-request', 'Batches are not supported.')
        const { answerMcp, createMcpServer } = await import('./mcp-server.ts')
        const { circles } = await withSwitchedCircles(apiOf(account, token), token)
        const server = createMcpServer(context.config.version, token.scopes, !!circles?.length, (tool, input) =>
          run(account, token, tool, input, token.connector && token.id),
        )
        const headers = Object.entries(request.headers).map(([name, value]): [string, string] => [name, String(value)])
        return await answerMcp(server, new Request('http://localhost/mcp', { method: 'POST', headers }), request.body)
      })
    },
  }
}
