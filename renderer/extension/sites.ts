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
  shareRequest,
  textAt,
  valueAt,
} from '../../node-core/contract/capture.ts'
import type { SiteFile } from './files.ts'
import { openConversation, siteAt } from './pages.ts'
import { refusalIn, SiteError } from './refusals.ts'

type Read = Pick<Capture, 'replies' | 'title'> & { links: SiteFile[] }

/** 20 turns each. A longer conversation is saved as incomplete. */
const MAX_PAGES = 250

async function requestText(path: string, init?: RequestInit): Promise<string> {
  const response = await fetch(location.origin + path, init).catch(() => undefined)
  if (!response) throw new SiteError('site-failed')
  const { status } = response
  const body = await response.text()
  const refusal = refusalIn(response)
  if (refusal) throw new SiteError(refusal)
  if (status === 401 || status === 403) throw new SiteError('signed-out')
  if (status >= 500) throw new SiteError('site-failed')
  if (!response.ok) throw new SiteError('changed')
  return body
}

/** Requests a data route. A site answers a removed route with its HTML page, which throws `SiteError('changed')`. */
async function request(path: string, init?: RequestInit): Promise<string> {
  const body = await requestText(path, init)
  if (body.trimStart().startsWith('<')) throw new SiteError('changed')
  return body
}

const cookie = (name: string): string | undefined =>
  new RegExp(`(?:^|; )${name}=([0-9a-f-]{36})(?:;|$)`).exec(document.cookie)?.[1]
/** Lets the caller try another route, but never after a challenge or a rate limit. */
function unlessLimited(error: unknown): undefined {
  if (error instanceof SiteError && error.refusal) throw error
}
/** The same for a route that needs the person to be signed in. */
function unlessRefused(error: unknown): undefined {
  if (error instanceof SiteError && error.fault === 'signed-out') throw error
  return unlessLimited(error)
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
  for (let path = `${paged}?${query}`; !tree && replies.length < MAX_PAGES;) {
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
  async function addressOf(pointer: string): Promise<string | undefined> {
    const reply = await request(`/backend-api/files/download/${pointer}?check_context_scopes_for_conversation_id=${id}`, init)
    const url = textAt(parseOrUndefined(reply), 'download_url')
    return url && new URL(url, location.origin).href
  }
  return { replies, links: [...files].map((pointer) => ({ pointer, url: () => addressOf(pointer) })) }
}

/** An account can also have an organization that is only for the API. */
async function claudeOrganization(): Promise<string | undefined> {
  const selected = cookie('lastActiveOrg')
  if (selected) return selected
  const all = listAt(parseOrUndefined(await request('/api/organizations')))
  return textAt(all.find((one) => listAt(one, 'capabilities').includes('chat')) ?? all[0], 'uuid')
}

async function claude(id: string): Promise<Read> {
  const organization = await claudeOrganization()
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

/** Returns undefined on a page without a known route. Throws `SiteError`. */
export async function readSite(): Promise<{ capture: Capture; links: SiteFile[] } | undefined> {
  const site = siteAt(location.href)
  if (!site) return undefined
  const share = /^\/(?:share(?:\/e)?|s)\/([\w%=-]+)/.exec(location.pathname)?.[1]
  if (share) {
    // A workspace's share is closed to strangers, but the person's own page shows it.
    const reply = await readShare(site, share).catch(unlessLimited)
    return reply ? { capture: { site, id: share, shared: true, replies: [reply] }, links: [] } : undefined
  }
  const id = openConversation()
  if (!id) return undefined
  const { links, ...rest } = await readers[site](id)
  return { capture: { site, id, ...rest }, links }
}

/** ChatGPT's share page is requested without cookies, because a signed-in page embeds the session's token. */
async function readShare(site: ChatSite, id: string): Promise<string> {
  if (site === 'chatgpt') return await requestText(codexSharePath(id) ?? location.pathname, { credentials: 'omit' })
  const { path, form } = shareRequest(site, id)
  const organization = site === 'claude' && (await claudeOrganization().catch(unlessLimited))
  const own = organization && (await request(path.replace('/api/', `/api/organizations/${organization}/`)).catch(unlessLimited))
  return own || (await request(path, form ? { method: 'POST', body: form } : {}))
}
