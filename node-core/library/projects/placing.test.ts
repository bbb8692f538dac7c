import { hash } from 'node:crypto'
import { expect, it } from 'vitest'
import type { ConversationId, Did } from '../../contract/ids.ts'
import type { Origins } from '../../contract/library/origins.ts'
import { group } from './group.ts'
import type { GroupInput, Origin } from './group-types.ts'
import { linksOf } from './links.ts'

const account = 'did:key:ada' as Did
const SESSION = 100
const origin = (id: string): Origin => ({ conversation: id as ConversationId, source: 'codex', id, name: id, folder: id })
const sha256 = (path: string): string => hash('sha256', path)

/** A session's project and why it is private, while the first of `known` is private. */
function place(stated: Partial<Origins>, ...known: string[]) {
  const none = new Map<never, never>()
  const input: GroupInput = {
    account,
    origins: new Map(known.map(origin).entries()),
    links: new Map([[SESSION, linksOf(account, 'session' as ConversationId, 'cursor', stated)]]),
    sessions: new Map([[SESSION, 'cursor']]),
    folders: new Map([
      ['/disk/old', { home: 1 }],
      ['/disk/new', { home: 2 }],
    ]),
    downloads: [],
    repositories: none,
    settings: none,
    choices: none,
    locals: none,
    answers: none,
    absentPrivate: new Set(),
    copied: new Map(),
    deleted: new Set(),
    onBranch: new Set(),
  }
  const settings = new Map([[group(input).of(0).projectId ?? '', { rule: 'private' } as const]])
  const found = group({ ...input, settings }).of(SESSION)
  return [found.projectName, found.privateBy ?? found.private]
}

it.each<[string, Partial<Origins>, string[], unknown[]]>([
  ['the hash of a private folder', { hashes: [sha256('/a/tax')] }, ['/a/tax'], ['tax', true]],
  ['the hash of an open folder', { hashes: [sha256('/a/shop')] }, ['/a/tax', '/a/shop'], ['shop', false]],
  ['the hash of a Windows folder', { hashes: [sha256('c:\\a\\Tax')] }, ['C:/a/Tax'], ['Tax', true]],
  ['the hash of a folder in a new home', { hashes: [sha256('/disk/new/tax')] }, ['/disk/old/tax'], ['tax', true]],
  ['an unknown hash', { hashes: [sha256('/a/tax/2026')] }, ['/a/tax'], [null, 'question']],
  ['the name of a private folder', { names: ['a-my-tax'] }, ['/a/My tax'], ['My tax', true]],
  ['the name of an open folder', { names: ['a-shop'] }, ['/a/tax', '/a/shop'], ['shop', false]],
  ['a name that fits a private and an open folder', { names: ['a-b-c'] }, ['/a/b-c', '/a-b/c'], [null, 'folder']],
  ['a name that may be inside a private folder', { names: ['a-tax-app'] }, ['/a/tax', '/a/tax-app'], ['tax-app', 'question']],
  ['only the folder of a command', { folders: ['/a/shop'] }, ['/a/tax', '/a/shop'], [null, 'question']],
])('places a session that records %s', (_, stated, known, expected) => expect(place(stated, ...known)).toEqual(expected))
