/** Imitations of five chat sites on loopback, behind a proxy that takes every host name there. All content is made up. */
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { createServer as createProxy, type IncomingHttpHeaders } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo, Socket } from 'node:net'
import type { ChatSite } from '../../../node-core/contract/capture.ts'

export const SITE_SECRET = 'site-secret-7f3a'
export const chatUrls = {
  chatgpt: 'https://chatgpt.com/c/chat01',
  claude: 'https://claude.ai/chat/chat01',
  gemini: 'https://gemini.google.com/u/1/app/chat01',
  deepseek: 'https://chat.deepseek.com/a/chat/s/chat01',
  grok: 'https://grok.com/c/chat01',
}
const START = 1_790_000_000
const PIXEL = Buffer.from(
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==',
  'base64',
)

/** `count` alternating messages, then a second version of the first answer. The first message has a picture. */
const messagesOf = (site: string, count: number) =>
  Array.from({ length: count + 1 }, (_, n) => ({
    n,
    id: `m${n}`,
    parent: n === count ? 0 : n - 1,
    user: n < count && n % 2 === 0,
    text: n === count ? `${site} other answer` : `${site} message ${n}`,
    seconds: START + (n === count ? 1 : n * 2),
  })).map((one) => ({ ...one, id: one.n === count ? 'other' : one.id, iso: new Date(one.seconds * 1000).toISOString() }))

export const geminiReply = (result: unknown): string =>
  `)]}'\n\n1\n${JSON.stringify([['wrb.fr', 'rpc', JSON.stringify(result)]])}\n`
const geminiTurns = (count: number) =>
  messagesOf('gemini', count)
    .filter(({ user }) => user)
    .map(({ n, text, seconds }) => [
      ['c_chat01', `r_${n}`],
      null,
      [[text, null, null, null, n === 0 ? [['https://lh3.googleusercontent.com/gg/picture']] : []]],
      [
        [[`rc_${n}`, [`gemini message ${n + 1}`]], ...(n === 0 ? [['rc_other', ['gemini other answer']]] : [])],
        null,
        null,
        `rc_${n}`,
      ],
      [seconds, 0],
    ])

export const siteReplies = {
  chatgpt: (count: number) => ({
    conversation_id: 'chat01',
    title: 'chatgpt title',
    update_time: START + count * 2,
    current_node: `m${count - 1}`,
    mapping: Object.fromEntries(
      messagesOf('chatgpt', count).map(({ n, id, parent, user, text, seconds }) => {
        const picture = { content_type: 'image_asset_pointer', asset_pointer: 'sediment://file_01' }
        const content =
          n === 0 ? { content_type: 'multimodal_text', parts: [picture, text] } : { content_type: 'text', parts: [text] }
        const message = { id, author: { role: user ? 'user' : 'assistant' }, create_time: seconds, content }
        return [id, { id, parent: parent < 0 ? null : `m${parent}`, message }]
      }),
    ),
  }),
  claude: (count: number) => ({
    uuid: 'chat01',
    name: 'claude title',
    updated_at: new Date((START + count * 2) * 1000).toISOString(),
    current_leaf_message_uuid: `m${count - 1}`,
    chat_messages: messagesOf('claude', count).map(({ n, id, parent, user, text, iso }) => ({
      uuid: id,
      parent_message_uuid: parent < 0 ? '00000000-0000-4000-8000-000000000000' : `m${parent}`,
      sender: user ? 'human' : 'assistant',
      created_at: iso,
      content: [{ type: 'text', text }],
      files: n === 0 ? [{ file_uuid: 'f1', file_name: 'a.png', file_kind: 'image', preview_url: '/api/picture' }] : [],
    })),
  }),
  deepseek: (count: number) => ({
    chat_session: { id: 'chat01', title: 'deepseek title', updated_at: START + count * 2, current_message_id: count },
    chat_messages: messagesOf('deepseek', count).map(({ n, parent, user, text, seconds }) => ({
      message_id: n === count ? 1000 : n + 1,
      parent_id: parent < 0 ? null : parent + 1,
      role: user ? 'USER' : 'ASSISTANT',
      inserted_at: seconds,
      fragments: [{ type: user ? 'REQUEST' : 'RESPONSE', content: text }],
    })),
  }),
  grok: (count: number) => ({
    responses: messagesOf('grok', count).map(({ n, id, parent, user, text, iso }) => ({
      responseId: id,
      parentResponseId: `m${parent}`,
      sender: user ? 'human' : 'assistant',
      message: text,
      createTime: iso,
      fileAttachmentsMetadata:
        n === 0 ? [{ fileMetadataId: 'f1', fileName: 'a.png', fileMimeType: 'image/png', fileUri: 'picture' }] : [],
    })),
  }),
}

/** The replies that the extension would send. */
export const repliesOf = (site: ChatSite, count: number): string[] =>
  site === 'gemini'
    ? [geminiReply([geminiTurns(count).reverse(), null])]
    : site === 'deepseek'
      ? [JSON.stringify({ code: 0, data: { biz_data: siteReplies.deepseek(count) } })]
      : [...(site === 'grok' ? [{ conversationId: 'chat01', title: 'grok title' }] : []), siteReplies[site](count)].map((one) =>
          JSON.stringify(one),
        )

/** A page that embeds `data` as ChatGPT's share page does. */
export function chatgptSharePage(data: unknown, route: object = { serverResponse: { data } }): string {
  const table: unknown[] = []
  const put = (value: unknown): number => {
    if (value === null) return -5
    const at = table.push(value) - 1
    if (Array.isArray(value)) table[at] = value.map(put)
    else if (typeof value === 'object')
      table[at] = Object.fromEntries(Object.entries(value).map(([key, one]) => [`_${put(key)}`, put(one)]))
    return at
  }
  put({ loaderData: { 'root': {}, 'routes/share.$shareId.($action)': route } })
  return `<!doctype html><link rel="canonical" href="https://chatgpt.com/share/share01"><script>window.context?.streamController.enqueue(${JSON.stringify(`${JSON.stringify(table)}\n`)})</script>`
}

/** Like the real pages, this one shows only the newest turn. */
const chatPage = (host: string): string => `<!doctype html><title>${host} title</title><main>
<script>window.data = {"SNlM0e":"${SITE_SECRET}"}; localStorage.userToken = JSON.stringify({ value: '${SITE_SECRET}' })</script>
<input type="hidden" value="${SITE_SECRET}"><!-- ${SITE_SECRET} -->
<div data-turn-key="t"><div data-content-search-unit-key="t:0:user" data-key="${SITE_SECRET}"><p>Visible question</p></div>
<div data-content-search-unit-key="t:1:assistant"><p>Visible <b>answer</b></p><button>Copy</button></div></div></main>`

export type Mode = 'usual' | 'paged' | 'broken-page' | 'changed' | 'signed-out' | 'challenge' | 'rate-limit' | 'no-token'

function publicReply({ host, pathname }: URL, count: number): unknown {
  if (pathname === '/share/share01' && host === 'chatgpt.com') return chatgptSharePage(siteReplies.chatgpt(count))
  const messages = Object.values(siteReplies.chatgpt(count).mapping)
    .slice(0, count)
    .map(({ message }) => message)
  const kind = { '/s/t_share01': 'message_slice', '/s/dr_share01': 'deep_research' }[pathname]
  if (kind) {
    const post = { text: 'chatgpt title', attachments: [{ kind, messages }] }
    return chatgptSharePage(undefined, { postWithProfile: { post } })
  }
  if (pathname === '/backend-api/wham/shared_threads/cx_share01') {
    const items = [
      { type: 'userMessage', content: [{ type: 'text', text: 'Count the jars.' }] },
      { type: 'agentMessage', phase: 'commentary', text: 'Looking.' },
      { type: 'fileChange', changes: [] },
      { type: 'agentMessage', text: 'Twelve.' },
    ]
    return { version: 1, title: 'Jars', turns: [{ items }] }
  }
  if (pathname === '/api/chat_snapshots/share01') return { snapshot_name: 'claude title', ...siteReplies.claude(count) }
  if (pathname === '/_/BardChatUi/data/batchexecute') return geminiReply([[null, geminiTurns(count), [true, 'gemini title']]])
  if (pathname === '/api/v0/share/content')
    return { data: { biz_data: { title: 'deepseek title', messages: siteReplies.deepseek(count).chat_messages } } }
  if (pathname === '/rest/app-chat/share_links/share01')
    return { conversation: { title: 'grok title' }, ...siteReplies.grok(count) }
  return undefined
}

/** A number is an error status. */
function privateReply({ pathname, searchParams }: URL, headers: IncomingHttpHeaders, count: number, mode: Mode): unknown {
  if (pathname === '/api/auth/session') return mode === 'signed-out' ? {} : { accessToken: SITE_SECRET }
  const needsToken = /^\/(?:backend-api|api\/v0)\//.test(pathname)
  const signedIn = needsToken ? headers.authorization === `Bearer ${SITE_SECRET}` : headers.cookie?.includes(SITE_SECRET)
  if (!signedIn || mode === 'signed-out') return 401
  if (pathname === '/api/organizations')
    return [
      { uuid: 'api', capabilities: ['api'] },
      { uuid: 'org', capabilities: ['chat'] },
    ]
  if (pathname === '/api/picture') return PIXEL
  if (pathname === '/backend-api/files/download/file_01') return { download_url: '/api/picture' }
  if (mode === 'changed') return { thread: { turns: [] } }
  if (pathname === '/backend-api/conversation/chat01') return mode === 'usual' ? siteReplies.chatgpt(count) : 500
  if (/^\/backend-api\/conversations\/chat01(?:\/messages)?$/.test(pathname)) {
    // Only the route for older turns heeds `before`.
    const end = pathname.endsWith('/messages') ? Number(searchParams.get('before')) : count
    if (mode === 'broken-page' && end < count) return 500
    const start = Math.max(0, end - 40)
    const messages = Object.values(siteReplies.chatgpt(count).mapping)
      .slice(start, end)
      .map(({ message }) => message)
    return { title: 'chatgpt title', messages, page_info: { has_previous_page: start > 0, start_cursor: String(start) } }
  }
  const routes: Record<string, string | undefined> = {
    '/api/organizations/org/chat_conversations/chat01': repliesOf('claude', count)[0],
    '/api/organizations/org/chat_snapshots/team01': repliesOf('claude', count)[0],
    '/u/1/_/BardChatUi/data/batchexecute': repliesOf('gemini', count)[0],
    '/api/v0/chat/history_messages': repliesOf('deepseek', count)[0],
    '/rest/app-chat/conversations/chat01': repliesOf('grok', count)[0],
    '/rest/app-chat/conversations/chat01/responses': repliesOf('grok', count)[1],
  }
  return routes[pathname] ?? 404
}

/** A site's response to any request but that for its page. */
export function siteResponse(url: URL, sent: IncomingHttpHeaders, { mode, count }: { mode: Mode; count: number }) {
  const respond = (status: number, body: string | typeof PIXEL, headers: Record<string, string> = {}) => ({
    status,
    body,
    headers,
  })
  if (mode === 'challenge') return respond(403, '<html>Just a moment', { 'cf-mitigated': 'challenge' })
  if (mode === 'rate-limit') return respond(429, '{}', { 'retry-after': '12' })
  if (url.host === 'g.co') return respond(302, '', { location: 'https://gemini.google.com/share/share01' })
  if (url.host === 'assets.grok.com')
    return respond(200, PIXEL, { 'access-control-allow-origin': 'https://grok.com', 'access-control-allow-credentials': 'true' })
  if (url.host === 'lh3.googleusercontent.com') return respond(200, PIXEL, { 'content-type': 'image/png' })
  const reply = publicReply(url, count) ?? (/share/.test(url.pathname) ? 404 : privateReply(url, sent, count, mode))
  if (typeof reply === 'number') return respond(reply, '{}')
  if (reply === PIXEL) return respond(200, PIXEL)
  return respond(200, typeof reply === 'string' ? reply : JSON.stringify(reply))
}

export async function chatSites() {
  const hosts = [...Object.values(chatUrls).map((url) => new URL(url).host), 'g.co']
  const pem = execFileSync(
    'openssl',
    `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=sites -keyout - -addext subjectAltName=DNS:${hosts.join(',DNS:')}`.split(
      ' ',
    ),
    { encoding: 'utf8', stdio: 'pipe' },
  )
  const state = { count: 6, mode: 'usual' as Mode, requests: [] as string[] }
  const server = createServer({ key: pem, cert: pem }, (request, response) => {
    const url = new URL(`https://${request.headers.host}${request.url}`)
    if (request.headers['sec-fetch-dest'] === 'document') {
      const cookie = `session=${SITE_SECRET}; Path=/; HttpOnly; Secure`
      const page = state.mode === 'no-token' ? chatPage(url.host).replace('SNlM0e', 'renamed') : chatPage(url.host)
      return response.writeHead(200, { 'content-type': 'text/html', 'set-cookie': cookie }).end(page)
    }
    if (hosts.includes(url.host) && url.pathname !== '/favicon.ico') state.requests.push(url.host + url.pathname)
    const { status, headers, body } = siteResponse(url, request.headers, state)
    return response.writeHead(status, headers).end(body)
  })
  const sockets = new Set<Socket>()
  const proxy = createProxy((_, response) => response.writeHead(502).end()).on('connect', (_, socket: Socket) => {
    sockets.add(socket.on('error', () => {}))
    socket.write('HTTP/1.1 200 OK\r\n\r\n')
    server.emit('connection', socket)
  })
  for (const one of [server, proxy]) await once(one.listen(0, '127.0.0.1'), 'listening')
  return {
    state,
    authority: pem.slice(pem.indexOf('-----BEGIN CERTIFICATE')),
    port: (server.address() as AddressInfo).port,
    proxyPort: (proxy.address() as AddressInfo).port,
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy()
      for (const one of [server, proxy]) one.close().closeAllConnections()
    },
  }
}
