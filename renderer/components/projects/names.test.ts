import { expect, it } from 'vitest'
import type { Project } from '../../../node-core/contract/api/library/projects.ts'
import { distinctNames } from './names.ts'

const inFolder = (folder: string): Project => ({
  id: folder,
  name: 'cli',
  repositories: [],
  folders: [folder],
  services: [],
  rule: 'usual',
  conversations: 1,
  updated: null,
})

it.each([
  [['/Users/a/work/cli'], ['cli']],
  [
    ['/Users/a/work/cli', '/Users/a/play/cli'],
    ['cli (work)', 'cli (play)'],
  ],
  [
    ['/Users/a/src/acme/cli', 'C:\\Users\\b\\src\\acme\\cli'],
    ['cli (a)', 'cli (b)'],
  ],
  [
    ['/a/work/cli', '/b/work/cli', '/a/play/cli'],
    ['cli (a/work)', 'cli (b)', 'cli (play)'],
  ],
])('names the projects in %j as %j', (folders, names) => {
  expect(distinctNames(folders.map(inFolder), String).map(([, name]) => name)).toEqual(names)
})
