/** Definitions shared by the browser extension and the node. The extension bundles this file, so it imports nothing. */

export const chatSites = ['chatgpt', 'claude', 'gemini', 'deepseek', 'grok'] as const
export type ChatSite = (typeof chatSites)[number]

/** Why the extension stopped saving a site's chats automatically. Before 0.9.0, `challenge` included a rate limit. */
export const stopReasons = ['challenge', 'signed-out', 'changed', 'site-failed'] as const
export type StopReason = (typeof stopReasons)[number]

/** One conversation as a site served it. It holds no cookies, request headers or query strings. */
export interface Capture {
  /** `page` is a page's HTML, and `text` is copied text. */
  site: ChatSite | 'page' | 'text'
  /** Response bodies, verbatim, in the order of the requests. */
  replies: string[]
  /** The conversation's id in the page's address. */
  id?: string | undefined
  /** True if `id` names a public share. */
  shared?: boolean | undefined
  url?: string | undefined
  title?: string | undefined
  files?: CapturedFile[] | undefined
}
export interface CapturedFile {
  /** How the conversation refers to the file. */
  pointer: string
  mime: string
  base64: string
}

/** A capture is parsed as one piece. Files are base64, so they get half of it. */
export const captureLimits = {
  bytes: 64 * 1024 * 1024,
  fileBytes: 32 * 1024 * 1024,
  files: 100,
  pointers: 1000,
  geminiTurns: 1000,
} as const

/** The only routes that accept a browser extension's origin. */
export const extensionRoot = '/api/v1/extension'
export const isExtensionRequest = (path: string, origin: string | undefined): boolean =>
  /^\/api\/v1\/extension(?:\/[a-z]+)?(?:\?automatic=[a-z]+)?$/.test(path) &&
  /^(?:chrome|moz)-extension:\/\/[a-z0-9-]+$/.test(origin ?? '')

/** The SHA-256 of an extension's token, in hexadecimal. */
export const extensionKeyPattern = /^[0-9a-f]{64}$/
/** Six digits that the extension and the app both show, so that the user confirms the right request. */
export const pairingCodeOf = (key: string): string =>
  String(Number.parseInt(key.slice(0, 8), 16) % 1_000_000)
    .padStart(6, '0')
    .replace(/^\d{3}/, '$& ')

/** Follows a path through nested arrays and objects. */
export const valueAt = (value: unknown, ...path: (string | number)[]): unknown =>
  path.reduce((at, key) => (typeof at === 'object' && at !== null ? Reflect.get(at, key) : undefined), value)
export const listAt = (value: unknown, ...path: (string | number)[]): unknown[] => {
  const found = valueAt(value, ...path)
  return Array.isArray(found) ? found : []
}
export const textAt = (value: unknown, ...path: (string | number)[]): string | undefined => {
  const found = valueAt(value, ...path)
  return typeof found === 'string' && found !== '' ? found : undefined
}

export function parseOrUndefined(json: string | undefined): unknown {
  try {
    return JSON.parse(json ?? '')
  } catch {
    return undefined
  }
}

/** The form field `f.req` of a call to Gemini. */
export const geminiRequest = (rpc: string, input: unknown): string =>
  JSON.stringify([[[rpc, JSON.stringify(input), null, 'generic']]])

/** The result in a reply of Gemini. The length before each frame is unreliable, so frames are read by line. */
export function geminiResult(reply: string): unknown {
  const frames = reply.split('\n').flatMap((line) => (line.startsWith('[') ? listAt(parseOrUndefined(line)) : []))
  const frame = frames.find((one) => valueAt(one, 0) === 'wrb.fr')
  return parseOrUndefined(textAt(frame, 2))
}

/** The addresses of the uploaded or generated files in a part of a Gemini turn. */
export const geminiFiles = (part: unknown): string[] => [
  ...new Set(JSON.stringify(part ?? null).match(/(?<=")https:\/\/[\w-]+\.googleusercontent\.com\/[\w./=-]+(?=")/g)),
]

/** The parts of a Gemini answer that hold generated images and edited images. */
export const geminiImages = (answer: unknown): unknown[] => [valueAt(answer, 12, 7), valueAt(answer, 12, 0, '8')]

/** The request with which a site's share page gets its conversation. ChatGPT embeds it in the page instead. */
export function shareRequest(site: Exclude<ChatSite, 'chatgpt'>, id: string): { path: string; form?: URLSearchParams } {
  return {
    claude: { path: `/api/chat_snapshots/${id}?rendering_mode=messages&render_all_tools=true` },
    deepseek: { path: `/api/v0/share/content?share_id=${id}` },
    grok: { path: `/rest/app-chat/share_links/${id}` },
    gemini: {
      path: '/_/BardChatUi/data/batchexecute?rpcids=ujx1Bf&rt=c',
      form: new URLSearchParams({ 'f.req': geminiRequest('ujx1Bf', [null, id, [4]]) }),
    },
  }[site]
}

/** The API route for a shared Codex task, because the share's page lacks the task. Undefined for ChatGPT's other shares. */
export const codexSharePath = (id: string): string | undefined =>
  id.startsWith('cx_') ? `/backend-api/wham/shared_threads/${id}` : undefined

/** A share omits files and hidden messages, so it must not merge with the conversation that it was made from. */
export const shareKey = (id: string | undefined): string => `share:${id}`
export const isShareKey = (key: string): boolean => key.startsWith('share:')

/** The site whose share link gave this conversation. */
export const linkSiteOf = ({ source, key }: { source: string; key: string }): ChatSite | undefined =>
  isShareKey(key) ? chatSites.find((site) => site === source) : undefined
