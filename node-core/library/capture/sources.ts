/** Says when each source last brought something, and which automatic ones have stopped working. */

import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { SourceList } from '../../contract/api/library/capture.ts'
import { type ChatSite, chatSites, type StopReason } from '../../contract/capture.ts'
import { sources } from '../../contract/content.ts'
import { DAY } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { sourceFacts } from '../../contract/library/sources.ts'
import { isOlderVersion } from '../../contract/versions.ts'
import { type ScopedCall, states, whereOpen } from '../conversations/index.ts'

/** The extension repeats its report whenever a chat is opened, so only the report of a removed or unused one expires. */
const REPORT_MS = 14 * DAY
/** After this long without a call, the extension counts as removed. */
const EXTENSION_MS = 60 * DAY

/** An import brought a conversation if no other import has it, or if its outcome is 0 or 1: `imported` or `updated`. */
const selectLatest = (open: string): string => `SELECT c.source, max(p.milliseconds) AS latest
  FROM conversation c CROSS JOIN contribution p
  WHERE c.account = ? AND c.state = ? AND c.document = 0 AND ${open} AND p.account = c.account AND p.conversation = c.id
    AND (c.contributions = 1 OR EXISTS (SELECT 1 FROM import_item i
      WHERE i.account = ? AND i.import = p.import AND i.conversation = p.conversation AND i.outcome < 2))
    AND p.import NOT IN (SELECT u.import FROM undone_import u WHERE u.account = ?)
  GROUP BY c.source ORDER BY latest DESC`

export interface Sources {
  list(call: ScopedCall): Promise<Omit<SourceList, 'stoppedFolders'>>
  /** Null says that the site works again, or was turned off. */
  report(account: Did, site: ChatSite, reason: StopReason | null): Promise<void>
  /** The extension has called. Before 0.9.0 it gives no version. */
  noteExtension(account: Did, version?: string): Promise<void>
}

export function createSources(context: ContextWith<'clock' | 'config' | 'problems' | 'storage'>): Sources {
  const stopped = createCache<SourceList['stoppedSites'][number]>(context, {
    name: 'capture.stopped-site',
    source: 'none',
    subject: { account: 'any', library: 'any' },
    time: ({ at }) => at,
    limits: () => ({ items: 100, bytes: 1024 * 1024 }),
  })
  const extensions = createCache<{ version: string | null; at: number }>(context, {
    name: 'capture.extension',
    source: 'none',
    subject: { account: 'any', library: 'any' },
    time: ({ at }) => at,
    limits: () => ({ items: 100, bytes: 1024 * 1024 }),
  })
  async function extensionOf(account: Did): Promise<Pick<SourceList, 'extension'>> {
    const { version = null, at = -Infinity } = (await extensions.get(account, 'last')) ?? {}
    if (context.clock.now() - at >= EXTENSION_MS) return {}
    return { extension: { version, outdated: version === null || isOlderVersion(version, context.config.version) } }
  }
  const stoppedSites = async (account: Did) =>
    (await stopped.getMany(account, chatSites)).flatMap((report) =>
      report && context.clock.now() - report.at < REPORT_MS ? report : [],
    )
  context.problems.derive(async (account) =>
    (await stoppedSites(account)).map(({ site, reason }) => ({
      kind: 'site-stopped',
      subject: sourceFacts.find(({ source }) => source === site)?.name,
      cause: reason,
    })),
  )
  return {
    async list(call) {
      const { account } = call
      const open = await whereOpen(call, 'c.id')
      const { id } = context.accountOf(account)
      const rows = await context.reader.all<{ source: number; latest: number }>(selectLatest(open.sql), [
        id,
        states.shown,
        ...open.parameters,
        id,
        id,
      ])
      return {
        items: rows.map(({ source, latest }) => ({ source: sources[source] ?? 'transcript', last: Number(latest) })),
        next: null,
        stoppedSites: await stoppedSites(account),
        ...(await extensionOf(account)),
      }
    },
    async noteExtension(account, given) {
      const [known, at] = [await extensions.get(account, 'last'), context.clock.now()]
      const version = given ?? known?.version ?? null
      if (!known || known.version !== version || at - known.at > DAY) await extensions.put(account, 'last', { version, at })
    },
    async report(account, site, reason) {
      if (reason) await stopped.put(account, site, { site, reason, at: context.clock.now() })
      else if (await stopped.get(account, site)) await stopped.delete(account, site)
      else return
      context.problems.changed(account)
    },
  }
}
