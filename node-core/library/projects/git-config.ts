/** Reads a repository's remotes as git would: through included files, `insteadOf` and the host aliases of SSH. */
import { posix } from 'node:path'
import { isNetworkPath, normalFolder } from './folders.ts'
import type { Repository } from './records.ts'
import { isAliased, isWellKnown, normalRemote } from './remotes.ts'

export interface ConfigFiles {
  /** The start of a regular file. Undefined for anything else. */
  read(path: string): Promise<string | undefined>
  list(folder: string): Promise<string[]>
}
interface Setting {
  section: string
  subsection: string
  name: string
  value: string
}

const MAX_LINE = 2000
/** For git and for SSH each. It also ends a file that includes itself. */
const MAX_FILES = 16

const linesOf = (text: string): string[] => text.split('\n').flatMap((line) => (line.length > MAX_LINE ? [] : line.trim()))

function settingsIn(config: string): Setting[] {
  let [section, subsection] = ['', '']
  return linesOf(config).flatMap((line) => {
    const header = /^\[([\w.-]*)(?:\s+"([^"]*)")?\]?\s*/.exec(line)
    if (header) [section, subsection] = [header[1]?.toLowerCase() ?? '', header[2] ?? '']
    const [, name, quoted, plain] = /^([\w-]+)\s*=\s*(?:"([^"]*)"|([^#;]*))/.exec(line.slice(header?.[0].length)) ?? []
    const value = (quoted ?? plain ?? '').trim().replaceAll('\\\\', '\\')
    return name ? { section, subsection, name: name.toLowerCase(), value } : []
  })
}

/** `*` and `?` match any characters. The time is bounded by the product of the lengths, whatever the pattern. */
function matches(pattern: string, text: string): boolean {
  let ends = [0]
  for (const sign of pattern) {
    const [first = text.length + 1] = ends
    ends =
      sign === '*'
        ? Array.from({ length: text.length + 1 - first }, (_, at) => first + at)
        : ends.flatMap((end) => (end < text.length && (sign === '?' || sign === text[end]) ? end + 1 : []))
  }
  return ends.at(-1) === text.length
}

function pathFrom(path: string, base: string, home: string): string | undefined {
  const found = normalFolder(path.replace(/^~(?=\/)/, () => home)) ?? normalFolder(`${base}/${path}`)
  return found && !isNetworkPath(found) ? found : undefined
}

/** A condition other than `gitdir` is taken as met, so that no address of the repository is missed. */
function isIncluded({ section, subsection, name }: Setting, git: string, home: string): boolean {
  if (name !== 'path' || !/^include(?:if)?$/.test(section)) return false
  const pattern = /^gitdir(?:\/i)?:(.{1,200})$/.exec(subsection)?.[1]?.replace(/^~(?=\/)/, () => home)
  return !pattern || matches(`*${pattern.replace(/^\.\//, '').replace(/\/$/, '/*')}`.toLowerCase(), git.toLowerCase())
}

async function gitSettings(files: ConfigFiles, git: string, home: string): Promise<Setting[]> {
  const all: Setting[] = []
  let left = MAX_FILES
  async function add(file: string | undefined): Promise<void> {
    if (!file || left-- <= 0) return
    for (const setting of settingsIn((await files.read(file)) ?? ''))
      if (left > 0 && isIncluded(setting, git, home)) await add(pathFrom(setting.value, posix.dirname(file), home))
      else all.push(setting)
  }
  for (const file of [`${git}/config`, `${home}/.gitconfig`, `${home}/.config/git/config`]) await add(file)
  return all
}

/** The first `HostName` that applies to `alias` in the user's SSH configuration. */
async function sshHost(files: ConfigFiles, home: string, alias: string): Promise<string | undefined> {
  let left = MAX_FILES
  async function search(file: string): Promise<string | undefined> {
    let applies = true
    for (const line of left-- > 0 ? linesOf((await files.read(file)) ?? '') : []) {
      const [word = '', ...values] = line.replaceAll('"', '').split(/[\s=]+/)
      const name = word.toLowerCase()
      const fits = (pattern: string): boolean => matches(pattern.toLowerCase(), alias.toLowerCase())
      if (name === 'match') applies = false
      else if (name === 'host') applies = values.some(fits) && !values.some((one) => one[0] === '!' && fits(one.slice(1)))
      else if (applies && name === 'hostname') return values[0]?.replaceAll('%h', () => alias)
      else if (applies && name === 'include')
        for (const path of values.flatMap((one) => pathFrom(one, `${home}/.ssh`, home) ?? [])) {
          const { dir, base } = posix.parse(path)
          for (const included of /[*?]/.test(base) ? (await files.list(dir)).sort() : [base]) {
            const found = matches(base, included) && (await search(`${dir}/${included}`))
            if (found) return found
          }
        }
    }
    return undefined
  }
  return await search(`${home}/.ssh/config`)
}

const sshAddress = /^((?:(?:git\+)?ssh:\/\/)?(?:[^@/]*@)?)([\w.-]{1,100})((?::(?!\/\/)|\/).*)$/i

const urlsIn = (settings: readonly Setting[]): Setting[] =>
  settings.filter(({ section, name }) => section === 'remote' && name === 'url').slice(0, 100)

/** The remote as the repository's own `config` writes it. */
export async function writtenRemoteOf(files: ConfigFiles, git: string): Promise<string | undefined> {
  const urls = urlsIn(settingsIn((await files.read(`${git}/config`)) ?? '')).filter(({ value }) => normalRemote(value))
  return normalRemote((urls.find(({ subsection }) => subsection === 'origin') ?? urls[0])?.value ?? '')
}

/** `git` is the folder that holds the repository's `config`. The remote is `origin`, or else the first one that has an address. */
export async function remotesOf(files: ConfigFiles, git: string, home: string): Promise<Omit<Repository, 'folder'>> {
  const settings = await gitSettings(files, git, home)
  const rewrites = settings
    .filter(({ section, name }) => section === 'url' && name === 'insteadof')
    .sort((a, b) => b.value.length - a.value.length)

  function rewritten(address: string): string {
    const rule = rewrites.find(({ value }) => value && address.startsWith(value))
    return rule ? rule.subsection + address.slice(rule.value.length) : address
  }
  /** The address that others would use comes first. A plain address stays first when it is only sent to a mirror. */
  async function spellings(address: string | undefined): Promise<string[]> {
    if (!address) return []
    const [, start, alias, rest] = sshAddress.exec(rewritten(address)) ?? []
    const host = alias && (await sshHost(files, home, alias))
    const written = normalRemote(address)
    const resolved = normalRemote(host ? start + host + rest : rewritten(address))
    const isPlain = written && !isAliased(written) && !(resolved && isWellKnown(resolved))
    return [...new Set(isPlain ? [written, resolved] : [resolved, written])].flatMap((one) => one ?? [])
  }

  const usable = urlsIn(settings).filter(({ value }) => normalRemote(value) ?? normalRemote(rewritten(value)))
  const named = (name: string): string | undefined => usable.find(({ subsection }) => subsection === name)?.value
  const [remote, alias] = await spellings(named('origin') ?? usable[0]?.value)
  const [upstream] = await spellings(named('upstream'))
  return { ...(remote && { remote }), ...(alias && { alias }), ...(upstream && upstream !== remote && { upstream }) }
}
