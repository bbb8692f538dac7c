/** Talks to link hosts and to their directory. */
import { z } from 'zod'
import { attempt } from '../../contract/attempt.ts'
import { DAY, HOUR, MINUTE } from '../../contract/durations.ts'
import { ignoreErrors, isVivimError, VivimError } from '../../contract/errors.ts'
import { parseHost } from '../../contract/social/links/address.ts'
import type { Compression } from '../../contract/social/links/cipher.ts'
import { privateBin, type Send } from '../../contract/social/links/privatebin.ts'
import type { LinksDeps } from './deps.ts'

const MAX_PAGE_BYTES = 512 * 1024
const MAX_LISTED = 12
/** A suggestion tries this many hosts, and waits this long for each. */
const probes = { count: 8, timeout: 5000 } as const

const units: Record<string, number> = {
  sec: 1000,
  min: MINUTE,
  hour: HOUR,
  day: DAY,
  week: 7 * DAY,
  month: 30 * DAY,
  year: 365 * DAY,
}
const defaultLifetimes = ['5min', '10min', '1hour', '1day', '1week', '1month', '1year', 'never']

export interface HostOffer {
  url: string
  replies: boolean
  formatter: 'markdown' | 'plaintext'
  compression: Compression
  /** Shortest first. A name only suggests its length, so the real expiry is read back. */
  lifetimes: { name: string; ms: number }[]
}

function lifetimeOf(name: string): HostOffer['lifetimes'] {
  const [, number, unit = ''] = /^(\d{1,4})(sec|min|hour|day|week|month|year)/.exec(name) ?? []
  const ms = name === 'never' ? Infinity : Number(number) * (units[unit] ?? Number.NaN)
  return ms > 0 ? [{ name, ms }] : []
}

/** The API does not tell a host's settings, but the form on its front page does. A page without that form counts as the defaults. */
export function offerIn(url: string, page: string): HostOffer {
  function options(id: string): string[] | undefined {
    const start = page.indexOf(`<select id="${id}"`)
    const select = start < 0 ? '' : page.slice(start, page.indexOf('</select>', start))
    const values = [...select.matchAll(/<option value="(\w{1,30})"/g)].map(([, value = '']) => value)
    return values.length > 0 ? values : undefined
  }
  const offered = options('pasteExpiration')
  const lifetimes = (offered ?? []).flatMap(lifetimeOf)
  return {
    url,
    replies: !offered || page.includes('id="opendiscussion"'),
    formatter: options('pasteFormatter')?.includes('markdown') === false ? 'plaintext' : 'markdown',
    compression: /<body [^>]{0,500}data-compression="none"/.test(page) ? 'none' : 'zlib',
    lifetimes: (lifetimes.length > 0 ? lifetimes : defaultLifetimes.flatMap(lifetimeOf)).sort((a, b) => a.ms - b.ms),
  }
}

const isBeside = (host: string, directory: string): boolean =>
  directory.startsWith('http:') && new URL(host).hostname === new URL(directory).hostname
const isSuitable = ({ replies, formatter, lifetimes }: HostOffer): boolean =>
  replies && formatter === 'markdown' && lifetimes.some(({ ms }) => ms >= 7 * DAY)

export type Hosts = ReturnType<typeof createHosts>

export function createHosts({ http, context }: Pick<LinksDeps, 'context' | 'http'>, signal: AbortSignal) {
  const send = (url: string, request: Parameters<Send>[1], timeout = 5 * MINUTE) =>
    http.request(url, { ...request, timeout, idleTimeout: 20_000, signal }).catch((cause: unknown) => {
      if (!isVivimError(cause, 'peer-unreachable')) throw cause
      // The error's title already says that the host is not responding.
      const detail = cause.detail?.replace('The host is not responding.', '').trim()
      throw new VivimError('link-host-unreachable', detail || undefined, { cause })
    })

  async function offerOf(given: string, timeout?: number): Promise<HostOffer> {
    const url = parseHost(given)
    if (!url) throw new VivimError('bad-request', 'Give the host’s address without a query, like https://example.org/bin/.')
    const response = await send(url, { headers: { accept: 'text/html' }, limit: MAX_PAGE_BYTES }, timeout).catch(
      ignoreErrors('too-large'),
    )
    const { status = 0, body } = response ?? {}
    if (status === 429) throw new VivimError('link-host-busy')
    if (status >= 500) throw new VivimError('link-host-unreachable', `HTTP ${status}.`)
    const page = new TextDecoder().decode(body)
    const final = parseHost(response?.url ?? '')
    if (status !== 200 || !final || !/privatebin/i.test(page)) throw new VivimError('link-host-invalid')
    if (new URL(final).hostname !== new URL(url).hostname)
      throw new VivimError('link-host-invalid', `It redirects to ${final}. Give that address to use it.`)
    return offerIn(final, page)
  }

  async function listed(): Promise<{ items: { url: string; country?: string }[]; skipped: number }> {
    const url = `${context.config.linkDirectory}?top=100&https=true&https_redirect=true&csp_header=true&min_uptime=100`
    const response = await send(
      url,
      { headers: { accept: 'application/json' }, limit: MAX_PAGE_BYTES },
      3 * probes.timeout,
    ).catch(ignoreErrors())
    const list: unknown = response?.status === 200 && attempt(() => JSON.parse(new TextDecoder().decode(response.body)))
    const entry = z.object({ url: z.string(), country_id: z.string().catch('') })
    let skipped = 0
    const hosts = (Array.isArray(list) ? list : []).flatMap((one) => {
      const { url: given = '', country_id: country = '' } = entry.safeParse(one).data ?? {}
      const host = parseHost(given)
      if (!host) skipped++
      // A host needs HTTPS, unless it is on the same server as a directory without it.
      if (!host || !(host.startsWith('https:') || isBeside(host, url))) return []
      // privatebin.net is only a demonstration, and PrivateBin's makers ask people not to rely on it.
      if (new URL(host).hostname === 'privatebin.net') return []
      // The directory writes AQ for an unknown country.
      return { url: host, ...(/^(?!AQ)[A-Z]{2}$/.test(country) && { country }) }
    })
    if (hosts.length === 0) throw new VivimError('link-directory-failed', skipped ? `Unreadable entries: ${skipped}.` : undefined)
    return { items: [...new Map(hosts.map((one) => [one.url, one])).values()], skipped }
  }

  return {
    send,
    at: (host: string) => privateBin(send, host),
    wait: (milliseconds: number) => new Promise<void>((resolve) => context.after(milliseconds, resolve)),
    offerOf,
    /** The directory shuffles its list, which spreads users over the hosts. */
    listed: () => listed().then(({ items, skipped }) => ({ items: items.slice(0, MAX_LISTED), skipped })),
    /** Asks one host at a time, in random order, so that few of them learn the user's address. Error: `link-directory-failed`. */
    async suggest(except: readonly string[]): Promise<HostOffer> {
      const others = (await listed()).items.map(({ url }) => url).filter((url) => !except.includes(url))
      const drawn = others.map((url) => ({ url, lot: Buffer.from(context.random(4)).readUInt32BE() }))
      for (const { url } of drawn.sort((a, b) => a.lot - b.lot).slice(0, probes.count)) {
        const offer = await offerOf(url, probes.timeout).catch(ignoreErrors())
        if (offer && isSuitable(offer) && !except.includes(offer.url)) return offer
      }
      throw new VivimError('link-directory-failed', 'None of the hosts that were asked can take a link with replies.')
    },
  }
}
