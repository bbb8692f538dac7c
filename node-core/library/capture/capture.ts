/** Saves single conversations as imports, so that the import limits, reports and undo apply to them. */

import { text as readText } from 'node:stream/consumers'
import type { ContextWith, Feature } from '../../base/feature.ts'
import type { Captured, capture, SourceList } from '../../contract/api/library/capture.ts'
import { type Capture, type ChatSite, linkSiteOf } from '../../contract/capture.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import { type ConversationId, type Did, fromBase32, type ImportId, toBase32 } from '../../contract/ids.ts'
import { answerIn } from '../../contract/library/speakers.ts'
import { isReadingToken } from '../../contract/method.ts'
import type { HttpClient } from '../../ports/web.ts'
import type { Library } from '../conversations/index.ts'
import type { ImportJobs } from '../imports/index.ts'
import { createExtensionFolder } from './extension-folder.ts'
import { createLinkCopies, type LinkCopies, type OwnerCall } from './link-copies.ts'
import { missingFiles } from './missing-files.ts'
import { type Bytes, chatLinkIn, failureOf, limited, wrapped } from './received.ts'
import { createRefusedLinks } from './refused-links.ts'
import { fetchShare, parseLink } from './share-links.ts'
import { createSources } from './sources.ts'

interface CaptureDeps {
  jobs: Pick<ImportJobs, 'receive' | 'get' | 'changed' | 'counts' | 'forgetEarlier' | 'onDone'>
  stoppedFolders(account: Did): SourceList['stoppedFolders']
  web: Pick<HttpClient, 'request'> & { close(): void }
  ownerCall(account: Did): OwnerCall
  library: Pick<Library, 'find' | 'tree' | 'messages'>
  /** The built UI's folder. */
  page: string | undefined
}
interface SaveOptions {
  automatic?: ChatSite | undefined
  isPrivate?: boolean | undefined
  byReader: boolean
  restoresDeleted: boolean
}

/** Browsers stop an extension's worker whose request takes 30 seconds. */
const WAIT_MS = 20_000
const MAX_WAITING = 20
/** The prefix of `session` in the import that an automatic save makes. */
const AUTOMATIC = 'extension '
const MATCHING = 'matching share links with imports'

export function createCapture(
  context: ContextWith<'after' | 'clock' | 'config' | 'failed' | 'problems' | 'records' | 'scheduler' | 'storage'>,
  { jobs, web, ownerCall, stoppedFolders, library, page }: CaptureDeps,
): Feature<typeof capture> & { traceLinkCopies: LinkCopies['traceAll'] } {
  const sources = createSources(context)
  const { agentFolders, version, databaseUrl } = context.config
  const extensionFolder = createExtensionFolder({ home: agentFolders.home, page, version })
  const refused = createRefusedLinks(context)
  const copies = createLinkCopies(context, ownerCall)
  const afterImports = context.scheduler.scope(MATCHING)
  const importedBy = async (account: Did, run: ImportId): Promise<ConversationId | undefined> =>
    (await ownerCall(account)('conversations.list', { import: run, unchanged: true, limit: 1 })).items[0]?.id

  async function matchLinks(account: Did, run: ImportId, format: string | null): Promise<void> {
    const conversation = (format === 'capture' || format === 'share-page') && (await importedBy(account, run))
    const saved = conversation && (await ownerCall(account)('conversations.get', { conversation }))
    const site = saved && linkSiteOf(saved)
    if (saved && site) {
      await refused.saved(account, site, saved.key)
      await copies.add(account, saved.id, site)
    }
    await copies.matchAfter(account, run)
    // VIVIM's own export includes share links' copies, but does not say which conversations they copy.
    if (format?.split(', ').includes('vivim')) await copies.traceAll(account)
  }
  jobs.onDone(({ did }, { id, format }) => {
    const run = toBase32(id) as ImportId
    // It is not retried: the next import from the site compares the copies again.
    afterImports.run(run, () => matchLinks(did, run, format).catch(context.failed(MATCHING)))
  })

  async function fetchOrKeep(account: Did, address: string, isPrivate: boolean, signal: AbortSignal): Promise<Capture> {
    try {
      return await fetchShare(web, address, signal)
    } catch (error) {
      const link = isVivimError(error, 'site-challenge') && parseLink(address)
      if (link) await refused.keep(account, link, isPrivate)
      throw error
    }
  }

  /** Of the `automatic` saves from one site, only the latest stays in the list of imports. */
  async function save(
    account: Did,
    name: string,
    bytes: Bytes,
    signal: AbortSignal,
    { automatic, isPrivate, restoresDeleted, byReader }: SaveOptions,
  ): Promise<Captured> {
    const owner = context.accountOf(account)
    if (jobs.counts(owner).waiting >= MAX_WAITING) throw new VivimError('too-many-requests', 'Too many imports are waiting.')
    const repeated = automatic && ({ watched: true, session: AUTOMATIC + automatic } as const)
    const { id } = await jobs.receive(owner, name, wrapped(bytes, context.clock.now(), automatic !== undefined), {
      ...repeated,
      private: isPrivate,
      restoresDeleted,
      byReader,
    })
    const late = new AbortController()
    const cancelTimer = context.after(WAIT_MS, () => late.abort())
    const until = AbortSignal.any([signal, late.signal])
    while (await jobs.changed(id, until));
    cancelTimer()
    const { record } = await jobs.get(owner, id)
    if (automatic) await jobs.forgetEarlier(owner, record)
    const run = toBase32(id) as ImportId
    const { error, report, state } = record
    if (error) throw failureOf(error)
    if (state === 'cancelled') throw new VivimError('cancelled')
    const unsaved = { id: null, import: run, messages: 0, incomplete: false, missingFiles: 0 }
    if (state !== 'done' || !report) return unsaved
    if (report.conversations.deleted || report.warnings.some(({ code }) => code === 'capture-deleted'))
      return { ...unsaved, deleted: true }
    if (automatic) await sources.report(account, automatic, null)
    const conversation = await importedBy(account, run)
    if (!conversation) throw new VivimError('import-damaged', report.conversations.unreadable[0]?.reason)
    return {
      id: conversation,
      import: run,
      messages: report.messages.total,
      incomplete: report.warnings.some(({ code }) => code === 'capture-incomplete'),
      missingFiles: report.attachments.missing,
      ...(report.warnings.length > 0 && { warnings: report.warnings }),
      ...(automatic && record.conversations === 0 && { unchanged: true }),
    }
  }

  return {
    start: () => extensionFolder.update().catch(context.failed('updating the browser extension’s folder')),
    stop: () => web.close(),
    traceLinkCopies: copies.traceAll,
    handlers: {
      'extension.info': async () => ({ desktop: context.config.deviceKind === 'desktop' }),
      async 'extension.check'(_, { account }) {
        await sources.noteExtension(account)
        return {}
      },
      async 'extension.versions'(input, { account }) {
        await sources.noteExtension(account, input.version)
        return { version }
      },
      async 'extension.missing-files'({ import: run, pointers }, { account }) {
        const owner = context.accountOf(account)
        const { record } = await jobs.get(owner, fromBase32(run))
        const conversation = record.session?.startsWith(AUTOMATIC) && (await importedBy(account, run))
        if (!conversation) throw new VivimError('not-found')
        return { pointers: await missingFiles(library, owner, conversation, pointers) }
      },
      async 'extension-folder.write'() {
        if (databaseUrl !== undefined) throw new VivimError('forbidden', 'A cluster has no browser. Download the extension.')
        return { path: await extensionFolder.write() }
      },
      'extension.capture': ({ automatic }, { account, body, signal, session, capabilities }) =>
        save(account, automatic ? `Browser extension (${automatic})` : 'Browser extension', body.bytes, signal, {
          automatic,
          byReader: isReadingToken({ session, capabilities }),
          // A click on the extension asks for this very conversation.
          restoresDeleted: !automatic,
        }),
      async 'extension.report'({ site, stopped }, { account }) {
        await sources.report(account, site, stopped)
        return {}
      },
      'sources.list': async (_, call) => ({ ...(await sources.list(call)), stoppedFolders: stoppedFolders(call.account) }),
      'captures.refused': async (_, { account }) => ({ items: await refused.list(account), next: null }),
      async 'captures.forget'({ url }, { account }) {
        await refused.forget(account, url)
        return {}
      },
      async 'captures.paste'(input, { account, body, signal, session, capabilities }) {
        const answer = answerIn(input)
        const text = await readText(limited(body.bytes))
        if (text.trim() === '') throw new VivimError('import-empty')
        const link = chatLinkIn(text)
        const captured = link
          ? await fetchOrKeep(account, link, input.private === true, signal)
          : { site: 'text', replies: [text], ...answer }
        return await save(account, link ? 'Share link' : 'Pasted text', [Buffer.from(JSON.stringify(captured))], signal, {
          isPrivate: input.private,
          byReader: isReadingToken({ session, capabilities }),
          restoresDeleted: input.keepDeleted === false,
        })
      },
    },
  }
}
