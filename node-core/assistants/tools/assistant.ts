/** Access for AI assistants: runs and logs MCP tool calls, and serves streamable HTTP at `/mcp`. */
import type { FastifyRequest } from 'fastify'
import type { Tokens } from '../../account/tokens/index.ts'
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith, Feature } from '../../base/feature.ts'
import type { Access, AssistantActivity, assistant } from '../../contract/api/tokens.ts'
import { toProblem, VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import { type Library, openPath } from '../../library/conversations/index.ts'
import { withSwitchedCircles } from './circles.ts'
import { type ApiCall, isSharedTool, refusalOf, type ToolName, type ToolResult, toolDefinitions } from './tool-definitions.ts'
import { createTools, type ToolDeps } from './tools.ts'
import { createTranscriptCache } from './transcript.ts'

interface AssistantDeps {
  tokens: Pick<Tokens, 'verify'>
  library: Library
  apiOf(account: Did): ApiCall
}

export function createAssistant(
  context: ContextWith<'clock' | 'config' | 'random' | 'storage'>,
  { tokens, library, apiOf }: AssistantDeps,
): Feature<typeof assistant> {
  const activity = createCache<AssistantActivity>(context, {
    name: 'assistant.activity',
    time: ({ time }) => time,
    limits: () => ({ items: 5000, bytes: 4 << 20 }),
  })

  const transcripts = createTranscriptCache()
  const depsOf = (account: Did): ToolDeps => ({
    call: apiOf(account),
    openPath: (conversation, through) => openPath(library, context.accountOf(account), conversation, through),
    transcripts,
    now: () => context.clock.now(),
  })

  async function run(account: Did, given: Access, tool: ToolName, input: Record<string, unknown>): Promise<ToolResult> {
    const log = (subject: unknown, error: string | null): Promise<void> => {
      const id = toBase32(context.random(16))
      const entry = {
        id,
        time: context.clock.now(),
        client: given.name,
        tool,
        subject: String(subject ?? '').slice(0, 200),
        error,
      }
      return activity.put(account, id, entry)
    }
    try {
      const access = isSharedTool(tool) ? await withSwitchedCircles(apiOf(account), given) : given
      const refusal = refusalOf(tool, access.scopes, !!access.circles?.length)
      if (refusal) throw new VivimError('forbidden', refusal)
      const parsed = toolDefinitions[tool].input.safeParse(input)
      if (!parsed.success) throw new VivimError('bad-request', 'The input does not match the tool’s schema.')
      // The cast is safe: the schema and the tool were looked up by the same name.
      const result = await createTools(depsOf(account), access)[tool](parsed.data as never)
      await log(input.query ?? result.conversation ?? result.draft ?? input.post, null)
      return result
    } catch (error) {
      await log(input.query ?? input.conversation ?? input.post, toProblem(error).code)
      throw error
    }
  }

  function authenticate({ headers }: FastifyRequest): ReturnType<Tokens['verify']> {
    const secret = /^Bearer (\S{1,200})$/i.exec(headers.authorization ?? '')?.[1]
    if (!secret) throw new VivimError('unauthenticated', 'Send an API token as a bearer token.')
    return tokens.verify(secret)
  }

  return {
    closeAccount: () => transcripts.clear(),
    stop: () => transcripts.clear(),
    handlers: {
      'assistant.call': ({ tool, input, ...access }, { account }) => run(account, access, tool, input),
      'assistant.activity': (page, { account }) => activity.list(account, page),
    },
    async routes(app) {
      // The endpoint is stateless: there is no session to delete and no stream to open.
      app.route({
        method: ['GET', 'DELETE'],
        url: '/mcp',
        handler(_request, reply) {
          reply.header('allow', 'POST')
          throw new VivimError('method-not-allowed')
        },
      })
      app.post('/mcp', async (request) => {
        const { account, token } = await authenticate(request)
        if (token.scopes.includes('add')) throw new VivimError('forbidden', 'This token can only add conversations.')
        if (Array.isArray(request.body)) throw new VivimError('bad-request', 'Batches are not supported.')
        const [{ createMcpServer }, { WebStandardStreamableHTTPServerTransport: Transport }] = await Promise.all([
          import('./mcp-server.ts'),
          import('@modelcontextprotocol/sdk/server/webStandardStreamableHttp.js'),
        ])
        const { circles } = await withSwitchedCircles(apiOf(account), token)
        const server = createMcpServer(context.config.version, token.scopes, !!circles?.length, (tool, input) =>
          run(account, token, tool, input),
        )
        const transport = new Transport({ enableJsonResponse: true })
        await server.connect(transport)
        try {
          const headers = Object.entries(request.headers).map(([name, value]): [string, string] => [name, String(value)])
          return await transport.handleRequest(new Request('http://localhost/mcp', { method: 'POST', headers }), {
            parsedBody: request.body,
          })
        } finally {
          await server.close()
        }
      })
    },
  }
}
