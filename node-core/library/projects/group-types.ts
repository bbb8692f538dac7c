/** The input and output of the grouping into projects. */
import type { Project } from '../../contract/api/library/projects.ts'
import type { Source } from '../../contract/content.ts'
import type { ConversationId, Did } from '../../contract/ids.ts'
import type { Links } from './links.ts'
import type { Choice, FolderFacts, Repository, Settings } from './records.ts'

/** The project that a conversation was imported with. */
export interface Origin {
  conversation: ConversationId
  source: Source
  id: string
  name: string | undefined
  /** Set if `id` is a path. */
  folder: string | undefined
}
/** An export from a downloads folder that the user has not opened to assistants. */
export interface Download {
  /** The import's id. */
  id: string
  name: string
  /** The conversations that no other kind of import brought. */
  members: number[]
}
/** A document that holds an assistant's memory or instructions. */
export interface MemoryFacts {
  conversation: ConversationId
  source: Source
  startsPrivate: boolean
  /** Claude exports one document, which also holds its memories of these projects. It is private while one of them is. */
  serviceProjects: string[]
}
/** Conversations are keyed by their local ids. */
export interface GroupInput {
  account: Did
  origins: ReadonlyMap<number, Origin>
  repositories: ReadonlyMap<string, Repository>
  folders: ReadonlyMap<string, FolderFacts>
  /** The conversations of coding agents. */
  sessions: ReadonlyMap<number, Source>
  memories?: ReadonlyMap<number, MemoryFacts>
  downloads: readonly Download[]
  /** See `uploaders`. */
  uploaders?: ReadonlyMap<string, { name: string; import: string }>
  settings: ReadonlyMap<string, Settings>
  choices: ReadonlyMap<number, Choice>
  links: ReadonlyMap<number, Links>
  /** See `copyOriginals`. */
  copied: ReadonlyMap<string, readonly string[]>
  /** The originals that are deleted. */
  deleted: ReadonlySet<string>
  /** The local ids of the conversations that `links` and `copied` name, if they are in the library. */
  locals: ReadonlyMap<string, number>
  /** Conversations that the user made private, and that are deleted or on another computer. */
  absentPrivate: ReadonlySet<string>
  /** Unplaced folders in which a session was on a branch other than the main one. */
  onBranch: ReadonlySet<string>
  answers: ReadonlyMap<string, boolean>
}

export interface Group extends Omit<Project, 'conversations' | 'updated'> {
  /** Local ids, also of hidden conversations and of documents. */
  members: number[]
  /** Every address of its repositories. */
  remotes: string[]
  /** The repositories that those are forks of. */
  upstreams: string[]
}
