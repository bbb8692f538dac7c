import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { remotesOf } from './git-config.ts'
import { normalRemote } from './remotes.ts'

it.each([
  ['git@github.com:Acme/Shop.git', 'github.com/acme/shop'],
  ['https://github.com/acme/shop/', 'github.com/acme/shop'],
  ['ssh://git@ssh.github.com:443/acme/shop.git', 'github.com/acme/shop'],
  ['https://ada:p@ss/word@gitlab.com/acme/web/shop.git?private_token=abc', 'gitlab.com/acme/web/shop'],
  ['git@ssh.dev.azure.com:v3/acme/web/shop', 'dev.azure.com/acme/web/shop'],
  ['https://acme@dev.azure.com/acme/web/_git/shop', 'dev.azure.com/acme/web/shop'],
  ['https://git.example.org/scm/acme/shop.git', 'git.example.org/acme/shop'],
  ['/srv/git/shop.git', undefined],
  ['C:\\git\\shop', undefined],
  ['file:///srv/git/shop.git', undefined],
  ['ext::ssh git@example.org:shop', undefined],
  ['https://example.org/shop?token=a@b/c', undefined],
])('reads the remote %s as %s', (address, remote) => {
  expect(normalRemote(address)).toBe(remote)
})

it('keeps nothing of a password', async () => {
  await fc.assert(
    fc.property(fc.string(), fc.constantFrom('https://', 'ssh://'), (password, scheme) => {
      expect(['example.org/acme/shop', undefined]).toContain(normalRemote(`${scheme}ada:${password}@example.org/acme/shop.git`))
    }),
  )
})

const section = (name: string, url: string) => `[${name}]\r\n\turl = "${url}" # note\r\n`
function remotesWith(config: string, others: Record<string, string> = {}) {
  const texts: Record<string, string> = { '/code/shop/.git/config': config, ...others }
  const list = async (folder: string) => Object.keys(texts).flatMap((path) => path.split(`${folder}/`)[1] ?? [])
  return remotesOf({ read: async (path) => texts[path], list }, '/code/shop/.git', '/home/ada')
}

it('prefers origin to other remotes and to submodules', async () => {
  const others = section('submodule "origin"', 'git@example.org:a/sub') + section('remote "fork"', 'git@example.org:a/fork')
  expect(await remotesWith(others + section('remote "origin"', 'git@example.org:a/main'))).toEqual({
    remote: 'example.org/a/main',
  })
  expect(await remotesWith(others)).toEqual({ remote: 'example.org/a/fork' })
})

const rewrite = (to: string, from: string) => `[url "${to}"]\n\tinsteadOf = ${from}\n`
const [gitconfig, ssh] = ['/home/ada/.gitconfig', '/home/ada/.ssh/config']
const includeIf = (folder: string) => `[includeIf "gitdir:${folder}"]\n\tpath = ~/work.inc\n`

it.each<[string, Record<string, string>, string, string?]>([
  ['gh:a/b', { [gitconfig]: rewrite('https://g.org/', 'g') + rewrite('https://github.com/', 'gh:') }, 'github.com/a/b', 'gh/a/b'],
  ['w:b', { [gitconfig]: includeIf('/code/'), '/home/ada/work.inc': rewrite('git@x.org:a/', 'w:') }, 'x.org/a/b'],
  ['wk:b', { [gitconfig]: includeIf('~/work/'), '/home/ada/work.inc': rewrite('git@x.org:a/', 'wk:') }, 'wk/b'],
  [
    'git@github-work:a/b',
    { [ssh]: 'Host other\n HostName o.org\nHost x github-*\n HostName github.com' },
    'github.com/a/b',
    'github-work/a/b',
  ],
  [
    'ssh://git@work/a/b',
    { [ssh]: 'Include d/*', '/home/ada/.ssh/d/one': 'Host work\nHostname=%h.x.org' },
    'work.x.org/a/b',
    'work/a/b',
  ],
  ['git@work:a/b', { [ssh]: 'Host * !work\n HostName x.org' }, 'work/a/b'],
  ['https://x.org/a/b', { [ssh]: 'Host *\n HostName y.org' }, 'x.org/a/b'],
  ['https://x.org/a/b', { [gitconfig]: rewrite('https://mirror.org/x/', 'https://x.org/') }, 'x.org/a/b', 'mirror.org/x/a/b'],
  [
    'git@x.org:a/b',
    { [gitconfig]: '[include]\npath = .gitconfig\npath = .gitconfig', [ssh]: 'Include config config' },
    'x.org/a/b',
  ],
])('resolves %s with the files %j', async (url, files, remote, alias) => {
  expect(await remotesWith(section('remote "origin"', url), files)).toEqual({ remote, alias })
})
