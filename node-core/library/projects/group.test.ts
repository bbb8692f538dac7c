/** What two computers' concurrent changes come to, and how far Private reaches. */

import { expect, it } from 'vitest'
import type { MergeRule } from '../../base/records/merge.ts'
import { normalFolder } from './folders.ts'
import { group } from './group.ts'
import type { GroupInput } from './group-types.ts'
import { type Choice, conversationChoices, projectSettings, type Settings } from './records.ts'

const origin = (folder: string) => ({ conversation: folder as never, source: 'codex' as const, id: folder, name: folder, folder })
const input: GroupInput = {
  account: 'did:key:ada' as never,
  origins: new Map([1, 2].map((local) => [local, origin(`/code/${local}`)])),
  repositories: new Map(),
  folders: new Map(),
  sessions: new Map(),
  downloads: [],
  settings: new Map(),
  choices: new Map(),
  links: new Map(),
  locals: new Map(),
  absentPrivate: new Set(),
  copied: new Map(),
  deleted: new Set(),
  onBranch: new Set(),
  answers: new Map(),
}
const [one = '', two = ''] = group(input).projects.keys()
const conflict = { account: undefined, changedBy: () => 'unknown' as const }
const combine = <T>(merge: MergeRule<T>, a: T, b: T) =>
  typeof merge === 'function' ? merge(a, b) : merge.combine(a, b, conflict)
const inBothOrders = <T>(merge: MergeRule<T>, a: T, b: T) => [combine(merge, a, b), combine(merge, b, a)] as T[]

it('keeps Private and the new name when one computer sets the rule and the other renames', () => {
  for (const merged of inBothOrders<Settings>(projectSettings.merge, { rule: 'private' }, { rule: 'offer', name: 'New' }))
    expect(merged).toMatchObject({ rule: 'private', name: 'New' })
})

it('makes both projects private when one computer sets the rule and the other merges', () => {
  for (const merged of inBothOrders<Settings>(projectSettings.merge, { rule: 'private' }, { rule: 'usual', mergedInto: two }))
    expect([...group({ ...input, settings: new Map([[one, merged]]) }).private]).toEqual([1, 2])
})

it('prefers the move into a private project', () => {
  for (const merged of inBothOrders<Choice>(conversationChoices.merge, { project: one, intoPrivate: true }, { project: two }))
    expect(merged.project).toBe(one)
})

it('keeps a conversation private that the other computer moved', () => {
  for (const merged of inBothOrders<Choice>(conversationChoices.merge, { private: true }, { project: two }))
    expect(merged).toMatchObject({ project: two, private: true })
})

it('leaves one project when two computers merge two into each other', () => {
  const settings = new Map<string, Settings>([
    [one, { rule: 'usual', mergedInto: two }],
    [two, { rule: 'usual', mergedInto: one }],
  ])
  expect([...group({ ...input, settings }).projects.values()]).toMatchObject([{ members: [1, 2] }])
})

it.each<[string, string, Settings | undefined, boolean]>([
  ['/notes', '/notes/2026', undefined, true],
  ['/notes', '/notes/2026', { rule: 'offer', name: 'Renamed' }, true],
  ['/notes', '/notes/2026', { rule: 'usual', mergedInto: two }, false],
  ['/home/ada', '/home/ada/thesis', undefined, false],
  ['C:/Users/ada', 'C:/Users/ada/thesis', undefined, false],
])('decides whether the private %s hides %s with the settings %j: %s', (parent, child, own, isHidden) => {
  const nested = { ...input, origins: new Map([parent, child].map((folder, at) => [at, origin(folder)])) }
  const [above = '', below = ''] = group(nested).projects.keys()
  const settings = new Map<string, Settings>([[above, { rule: 'private' }]])
  if (own) settings.set(below, own)
  expect(group({ ...nested, settings }).private.has(1)).toBe(isHidden)
})

/** Whether a session in `other` is hidden while the project of `first` is private. */
function hides(first: string, other: string): boolean {
  const both = { ...input, origins: new Map([first, other].map((folder, at) => [at, origin(normalFolder(folder) ?? '')])) }
  const [id = ''] = group(both).projects.keys()
  return group({ ...both, settings: new Map([[id, { rule: 'private' }]]) }).private.has(1)
}

it.each([
  ['C:\\Users\\Ada\\Diary', 'c:\\users\\ada\\diary'],
  ['C:\\Users\\Ada\\Diary', '/mnt/c/Users/Ada/Diary'],
  ['C:\\Users\\Ada\\Diary', '/c/Users/Ada/Diary'],
  ['C:\\Users\\Ada\\Diary', '/c:/Users/Ada/Diary'],
  ['C:\\Users\\Ada\\Diary', '/cygdrive/c/Users/Ada/Diary'],
  ['/home/ada/diary', '\\\\wsl$\\Ubuntu\\home\\ada\\diary'],
  ['/home/ada/diary', '\\\\?\\UNC\\wsl.localhost\\Ubuntu\\home\\ada\\diary'],
  ['/Users/ada/Diary', '/System/Volumes/Data/Users/ada/diary'],
  ['/tmp/diary', '/private/tmp/diary'],
])('takes %s and %s for one private folder, with its subfolders', (a, b) => {
  expect([hides(a, b), hides(b, a), hides(a, `${b}/2026`), hides(a, `${b}2`)]).toEqual([true, true, true, false])
})

it('keeps folders apart that differ in letter case on Linux', () => {
  expect(hides('/home/ada/diary', '/home/ada/Diary')).toBe(false)
})

it('puts the Codex app’s dated chat folders into one project', () => {
  const chats = ['2026-04-20/tax-question', '2026-04-21-new-chat'].map((name) => origin(`/Users/ada/Documents/Codex/${name}`))
  expect([...group({ ...input, origins: new Map(chats.entries()) }).projects.values()]).toMatchObject([
    { name: 'Codex', folders: ['/Users/ada/Documents/Codex'], members: [0, 1] },
  ])
})

const spelled = (...folders: string[]) => ({ ...input, origins: new Map(folders.map((folder, at) => [at, origin(folder)])) })
const ferry = ['C:/Users/Pat/Ferry', '/mnt/c/Users/Pat/Ferry', '/mnt/c/users/pat/ferry']

it('makes one project of a folder’s spellings, whichever came first', () => {
  const [first, second] = [ferry, ferry.toReversed()].map((folders) => [...group(spelled(...folders)).projects.keys()])
  expect(first).toHaveLength(1)
  expect(second).toEqual(first)
})

it('tells which conversations joined a project only by their spelling', () => {
  const [id = ''] = group(spelled('/mnt/c/Users/Pat/Ferry')).projects.keys()
  expect(group(spelled(...ferry)).joinedIndirectly(id)).toEqual([0, 2])
})

it('adds a new spelling to the project that the user has renamed', () => {
  const [id = ''] = group(spelled('C:/Users/Pat/Ferry')).projects.keys()
  const settings = new Map<string, Settings>([[id, { rule: 'usual', name: 'Boats' }]])
  expect([...group({ ...spelled(...ferry), settings }).projects.values()]).toMatchObject([
    { id, name: 'Boats', members: [0, 1, 2] },
  ])
})

it('keeps apart folders that differ in letter case on Linux', () => {
  expect(group(spelled('/home/pat/Ferry', '/home/pat/ferry')).projects.size).toBe(2)
})
