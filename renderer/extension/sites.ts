/**
 * Requests the open conversation from the routes that each site's own page uses. This runs in the tab.
 * Invariant: the site's credentials go only to the site. Only conversation replies are returned.
 */
import {
  type Capture,
  type ChatSite,
  captureLimits,
  codexSharePath,
  geminiFiles,
  geminiImages,
  geminiRequest,
  geminiResult,
  listAt,
  parseOrUndefined,
  type StopReason,
  shareRequest,
  textAt,
  valueAt,
} from '../../node-core/contract/capture.ts'
import { type FileLink, isChallenge } from './files.ts'
import { openConversation, siteAt } from './pages.ts'

export type SiteFault = StopReason | 'no-conversation' | 'temporary' | 'unfinished'
export class SiteError extends Error {
  readonly fault: SiteFault
  constructor(fault: SiteFault) {
    super(fault)
    this.fault = fault
  }
}
type Read = Pick<Capture, 'replies' | 'title'> & { links: FileLink[]; challenged?: boolean }

/** 20 turns each. A longer conversation is saved as incomplete. */
const MAX_PAGES = 250

async function request(path: string, init?: RequestInit): Promise<string> {
  const response = await fetch(location.origin + path, init).catch(() => undefined)
  if (!response) throw new SiteError('site-failed')
  const { status } = response
  const body = await response.text()
  if (isChallenge(response)) throw new SiteError('challenge')
  if (status === 401 || status === 403) throw new SiteError('signed-out')
  if (status >= 500) throw new SiteError('site-failed')
  if (!response.ok || body.trimStart().startsWith('<')) throw new SiteError('changed')
  return body
}

const cookie = (name: string): string | undefined =>
  new RegExp(`(?:^|; )${name}=([0-9a-f-]{36})(?:;|$)`).exec(document.cookie)?.[1]
/** Lets the caller try another route, but never after a challenge or a refusal. */
const unlessRefused = (error: unknown): undefined => {
  if (error instanceof SiteError && (error.fault === 'challenge' || error.fault === 'signed-out')) throw error
}

async function chatgpt(id: string): Promise<Read> {
  const token = textAt(parseOrUndefined(await request('/api/auth/session')), 'accessToken')
  if (!token) throw new SiteError('signed-out')
  const workspace = cookie('_account')
  const init = { headers: { authorization: `Bearer ${token}`, ...(workspace && { 'chatgpt-account-id': workspace }) } }
  // The tree has all branches. The paged route has only the active one, but also serves very long conversations.
  const tree = await request(`/backend-api/conversation/${id}`, init).catch(unlessRefused)
  const replies = tree ? [tree] : []
  const paged = `/backend-api/conversations/${id}`
  const query = 'include_has_versions=true&num_turns=20'
  for (let path = `${paged}?${query}`; !tree && replies.length < MAX_PAGES; ) {
    const reply = await request(path, init)
    replies.push(reply)
    const page = valueAt(parseOrUndefined(reply), 'page_info')
    const cursor = valueAt(page, 'has_previous_page') && textAt(page, 'start_cursor')
    // Older turns have a route of their own. The first one ignores `before`.
    const next = `${paged}/messages?before=${encodeURIComponent(String(cursor))}&${query}`
    if (!cursor || next === path) break
    path = next
  }
  const files = new Set(replies.join().match(/(?<=:\/\/|"id": ?")file[-_][A-Za-z0-9]+/g))
  const links: FileLink[] = []
  for (const pointer of [...files].slice(0, captureLimits.files)) {
    try {
      const reply = await request(`/backend-api/files/download/${pointer}?check_context_scopes_for_conversation_id=${id}`, init)
      const url = textAt(parseOrUndefined(reply), 'download_url')
      if (url) links.push({ pointer, url: new URL(url, location.origin).href })
    } catch (error) {
      if (error instanceof SiteError && error.fault === 'challenge') return { replies, links: [], challenged: true }
    }
  }
  return { replies, links }
}

async function claude(id: string): Promise<Read> {
  const organization = cookie('lastActiveOrg') ?? textAt(parseOrUndefined(await request('/api/organizations')), 0, 'uuid')
  if (!organization) throw new SiteError('signed-out')
  const reply = await request(
    `/api/organizations/${organization}/chat_conversations/${id}?tree=True&rendering_mode=messages&render_all_tools=true`,
  )
  const files = listAt(parseOrUndefined(reply), 'chat_messages').flatMap((message) => listAt(message, 'files'))
  const links = files.flatMap((file) => {
    const pointer = textAt(file, 'file_uuid') ?? textAt(file, 'uuid')
    const path = textAt(file, 'path')
    const url =
      textAt(file, 'document_asset', 'url') ??
      textAt(file, 'preview_url') ??
      (path && `/api/organizations/${organization}/conversations/${id}/wiggle/download-file?path=${encodeURIComponent(path)}`)
    return pointer && url ? { pointer, url: new URL(url, location.origin).href } : []
  })
  return { replies: [reply], links }
}

const hasSignInLink = (): boolean => document.querySelector('a[href^="https://accounts.google.com/ServiceLogin"]') !== null

async function gemini(id: string): Promise<Read> {
  const at = /"SNlM0e":"([^"]+)"/.exec([...document.scripts].map(({ text }) => text).join())?.[1]
  // The page of a signed-in user may lack the token too. Its text is then saved instead.
  if (!at)
    throw new SiteError(document.querySelector('user-query, model-response') || !hasSignInLink() ? 'changed' : 'signed-out')
  const user = /^\/u\/\d+/.exec(location.pathname)?.[0] ?? ''
  const input = [`c_${id}`, captureLimits.geminiTurns, null, 1, [1], [4], null, 1]
  const reply = await request(`${user}/_/BardChatUi/data/batchexecute?rpcids=hNvQHb&rt=c`, {
    method: 'POST',
    body: new URLSearchParams({ 'f.req': geminiRequest('hNvQHb', input), at }),
  })
  const parts = listAt(geminiResult(reply), 0).map((turn) => [valueAt(turn, 2), listAt(turn, 3, 0).map(geminiImages)])
  const title = document.title.replace(/(?:^| - )(?:Google )?Gemini$/, '').slice(0, 200)
  return { replies: [reply], title, links: geminiFiles(parts).map((url) => ({ pointer: url, url })) }
}

async function deepseek(id: string): Promise<Read> {
  const token = textAt(parseOrUndefined(localStorage.getItem('userToken') ?? ''), 'value')
  if (!token) throw new SiteError('signed-out')
  const reply = await request(`/api/v0/chat/history_messages?chat_session_id=${id}`, {
    headers: { authorization: `Bearer ${token}` },
  })
  // A missing or invalid token comes with status 200.
  if ([40_002, 40_003].includes(Number(valueAt(parseOrUndefined(reply), 'code')))) throw new SiteError('signed-out')
  return { replies: [reply], links: [] }
}

async function grok(id: string): Promise<Read> {
  const head = await request(`/rest/app-chat/conversations/${id}`)
  const reply = await request(`/rest/app-chat/conversations/${id}/responses`)
  const paths = listAt(parseOrUndefined(reply), 'responses').flatMap((response) => [
    ...listAt(response, 'fileAttachmentsMetadata').map((file) => [textAt(file, 'fileMetadataId'), textAt(file, 'fileUri')]),
    ...listAt(response, 'generatedImageUrls').map((path) => [textAt(path), textAt(path)]),
  ])
  const links = paths.flatMap(([pointer, path]) => (pointer && path ? { pointer, url: `https://assets.grok.com/${path}` } : []))
  return { replies: [head, reply], links }
}

const readers: Readonly<Record<ChatSite, (id: string) => Promise<Read>>> = { chatgpt, claude, gemini, deepseek, grok }

/** Returns undefined on a site without a known route. Throws `SiteError`. */
export async function readSite(): Promise<{ capture: Capture; links: FileLink[]; challenged?: boolean } | undefined> {
  const site = siteAt(location.href)
  if (!site) return undefined
  const share = /^\/(?:share(?:\/e)?|s)\/([\w%=-]+)/.exec(location.pathname)?.[1]
  if (share) return { capture: { site, id: share, shared: true, replies: [await readShare(site, share)] }, links: [] }
  const id = openConversation()
  if (!id) throw new SiteError('no-conversation')
  const { links, challenged = false, ...rest } = await readers[site](id)
  return { capture: { site, id, ...rest }, links, challenged }
}

/** ChatGPT's share page is requested without cookies, because a signed-in page embeds the session's token. */
async function readShare(site: ChatSite, id: string): Promise<string> {
  if (site === 'chatgpt')
    return await (await fetch(location.origin + (codexSharePath(id) ?? location.pathname), { credentials: 'omit' })).text()
  const { path, form } = shareRequest(site, id)
  return await request(path, form ? { method: 'POST', body: form } : {})
}
