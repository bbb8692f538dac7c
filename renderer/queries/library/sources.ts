import { capture, type SourceList } from '../../../node-core/contract/api/library/capture.ts'
import { chatSites } from '../../../node-core/contract/capture.ts'
import { DAY } from '../../../node-core/contract/durations.ts'
import { sourceFacts } from '../../../node-core/contract/library/sources.ts'
import { useRead } from '../api.ts'

/** No event announces that a source has stopped. */
export const useSources = ({ fresh = true } = {}) => useRead(capture['sources.list'], {}, { fresh })

/**
 * Weeks without new chats before a source is stale. Folders are read automatically, so a gap there more often means that the user
 * took a break.
 */
const STALE_WEEKS = { export: 1, folder: 3 }

/** The sources that have brought nothing for a while, and that the user can update. */
export const staleSources = (list: SourceList | undefined, now: number) =>
  (list?.items ?? []).flatMap(({ source, last }) => {
    const { steps, folders } = sourceFacts.find((one) => one.source === source) ?? {}
    const weeks = Math.floor((now - last) / (7 * DAY))
    const isStale = steps && source !== 'vivim' && weeks >= STALE_WEEKS[folders ? 'folder' : 'export']
    return isStale ? { source, weeks, hasFolder: folders !== undefined } : []
  })

/** Whether the library has chats of a site that the extension can save, and no extension is in use. */
export const lacksExtension = (list: SourceList | undefined): boolean =>
  list !== undefined && !list.extension && list.items.some(({ source }) => chatSites.some((site) => site === source))
