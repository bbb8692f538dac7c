import { execFileSync } from 'node:child_process'
import { mkdirSync, rmSync, symlinkSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { testFolder } from '../../../tests/kit/cleanup.ts'
import { makeRepository, makeWorktree, put } from '../../../tests/kit/nodes/projects.ts'
import { normalFolder } from './folders.ts'
import { createRepositoryFinder, diskFiles, type GitFiles } from './git-files.ts'

const never = () => () => {}
async function repositoryOf(folder: string, home = '/home/nobody') {
  const found = await createRepositoryFinder({ files: diskFiles, home, after: never })(folder)
  return found && { ...found.repository, real: undefined }
}

describe.skipIf(process.platform === 'win32')('on the disk', () => {
  it('finds the repository of a worktree that git has pruned', async () => {
    const folder = makeRepository(join(testFolder(), 'shop'))
    const worktree = makeWorktree(folder, `${folder}-fix`)
    rmSync(join(folder, '.git/worktrees'), { recursive: true })
    expect(await repositoryOf(worktree)).toEqual({ folder })
  })

  it('takes a submodule for a repository of its own', async () => {
    const main = makeRepository(join(testFolder(), 'shop'), 'git@example.org:a/shop')
    put(join(main, 'lib/.git'), 'gitdir: ../.git/modules/lib\n')
    put(join(main, '.git/modules/lib/HEAD'), '')
    put(join(main, '.git/modules/lib/config'), '[remote "origin"]\nurl = git@example.org:a/lib\n')
    expect(await repositoryOf(join(main, 'lib'))).toEqual({ folder: join(main, 'lib'), remote: 'example.org/a/lib' })
  })

  it('ignores a repository at the home folder', async () => {
    const home = makeRepository(testFolder(), 'git@example.org:a/dotfiles')
    expect(await repositoryOf(join(home, 'notes'), home)).toEqual({})
  })

  it.each<[string, (git: string) => unknown]>([
    ['names itself', (git) => put(git, 'gitdir: .git\n')],
    ['links to itself', (git) => symlinkSync(git, git)],
    ['names a folder without a repository', (git) => put(git, 'gitdir: ..\n')],
    ['is a pipe', (git) => execFileSync('mkfifo', [git])],
  ])('finds no repository where .git %s', async (_, make) => {
    const folder = join(testFolder(), 'odd')
    mkdirSync(folder)
    make(join(folder, '.git'))
    expect(await repositoryOf(folder)).toEqual({})
  })

  it('reads only the start of a huge configuration', async () => {
    const folder = makeRepository(testFolder(), 'git@example.org:a/shop')
    truncateSync(join(folder, '.git/config'), 2 ** 33)
    expect(await repositoryOf(folder)).toEqual({ folder, remote: 'example.org/a/shop' })
  })
})

function recording(read: GitFiles['read']) {
  const opened: string[] = []
  const timers: (() => void)[] = []
  const files: GitFiles = {
    read: (path) => read(opened[opened.push(path) - 1] ?? ''),
    list: async () => [],
    real: async (path) => path,
  }
  const after = (_: number, run: () => void) => {
    timers.push(run)
    return () => {}
  }
  return { opened, timers, find: createRepositoryFinder({ files, home: '/home/ada', after }) }
}

it.each(['\\\\host\\share\\shop', '//host/share/shop', '\\\\?\\UNC\\host\\shop', '/\\host/share', '/tmp/../net/host/shop'])(
  'opens nothing for the network path %s, also through a .git file',
  async (path) => {
    const { find, opened } = recording(async (file) => (file === '/code/.git' ? `gitdir: ${path}` : undefined))
    await find(normalFolder(path) ?? '')
    await find('/code')
    expect(opened.filter((file) => file.includes('host'))).toEqual([])
  },
)

it('gives up on a mount that hangs, and leaves it alone afterwards', async () => {
  const { find, opened, timers } = recording((path) =>
    path.startsWith('/mnt/') ? new Promise(() => {}) : Promise.resolve(undefined),
  )
  const first = find('/mnt/disk/one')
  timers[0]?.()
  expect([await first, await find('/mnt/disk/two')]).toEqual([undefined, undefined])
  expect(opened).toEqual(['/mnt/disk/one/.git'])
  expect(await find('/code/shop')).toMatchObject({ repository: {} })
})
