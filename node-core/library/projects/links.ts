/** A conversation's links to folders and conversations outside its project, in the form that the grouping compares. */
import type { Source } from '../../contract/content.ts'
import { type ConversationId, type Did, entityPattern, toBase32 } from '../../contract/ids.ts'
import type { Origins } from '../../contract/library/origins.ts'
import { uploadOf } from '../../contract/library/uploads.ts'
import { conversationIdFor } from '../conversations/index.ts'
import { normalFolder } from './folders.ts'

export interface Links {
  conversation: ConversationId
  source: Source
  /** Folders that it records only as the SHA-256 of their path, or as the path in one name. */
  hashes: string[]
  names: string[]
  /** It ran in a folder that is not known. */
  isUnknown: boolean
  /** The other folders that it worked in. For a snippet, the one that it was saved from. */
  folders: string[]
  hasMoreFolders: boolean
  /** The conversations that it copies. They need not be in the library. */
  originals: string[]
  /** Those of `originals` that it continues in another program. */
  continues: string[]
  /** It copies a session of this source in its folder, but does not say which. */
  copiedFrom: Source | undefined
  /** The snippets that it saved. */
  saved: string[]
  /** It is a snippet that counts as a coding session. */
  withSessions: boolean
  /** Set if a token uploaded it. Its folders and its remote are then only claims, which can make it private and nothing else. */
  upload?: { token: string; remote: string | undefined; session: string }
}

/** For an upload: the id that the same conversation has if it comes another way. */
export function sessionOfUpload(account: Did, source: Source, storedKey = ''): string | undefined {
  const upload = uploadOf(storedKey)
  return upload && toBase32(conversationIdFor(account, source, upload.key))
}

const isId = (id: string): boolean => entityPattern.test(id)

export function linksOf(
  account: Did,
  conversation: ConversationId,
  source: Source,
  origins: Partial<Origins>,
  storedKey = '',
): Links {
  const { folders = [], hasMoreFolders = false, originals = [], saved = [], withSessions = false } = origins
  const continues = originals.flatMap((one) => ('conversation' in one ? one.conversation : [])).filter(isId)
  const sessions = originals.filter((one) => 'source' in one)
  const [upload, session] = [uploadOf(storedKey), sessionOfUpload(account, source, storedKey)]
  const forked = sessions.flatMap(({ source, key }) => (key ? toBase32(conversationIdFor(account, source, key)) : []))
  return {
    conversation,
    source,
    hashes: origins.hashes ?? [],
    names: origins.names ?? [],
    isUnknown: origins.isUnknown ?? false,
    folders: [...new Set(folders.flatMap((folder) => normalFolder(folder) ?? []))],
    hasMoreFolders,
    // An upload is a copy of the same conversation if that also came another way.
    originals: [...continues, ...forked, ...(session ? [session] : [])],
    continues,
    copiedFrom: sessions.find(({ key }) => !key)?.source,
    saved: saved.filter(isId),
    withSessions,
    ...(upload && session && { upload: { token: upload.token, remote: origins.remote, session } }),
  }
}
