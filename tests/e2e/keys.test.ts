/**
 * Keys lost and found, on the built product: a key file that is gone, the phrase that brings everything back, changed and
 * wrong passphrases, the phrase at the terminal alone, one process per data directory, an end without a goodbye, damage.
 */
import { chmod, cp, open, readdir, readFile, rename, rm, stat, truncate, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { writeExport } from '../kit/exports/written-exports.ts'
import { type Content, contentOf } from '../kit/nodes/account-content.ts'
import { type Machine, type Serving, warmMachine } from '../kit/nodes/machine.ts'
import { signIn } from '../kit/nodes/plain-http.ts'
import { atTerminal } from '../kit/nodes/terminal.ts'
import { leaveOut, requires } from '../kit/requires.ts'
import { soak } from '../kit/soak.ts'
import { lookInto } from '../kit/store/opened-store.ts'

/** The 24 words of somebody else's account. */
const strangers = `${'abandon '.repeat(23)}art`
// biome-ignore lint/suspicious/noControlCharactersInRegex: bold and plain.
const styles = /\x1b\[[0-9;]*m/g

let machine: Machine
let content: Content
let phrase: string
const keyFile = () => join(machine.data, 'keychain.json')
beforeAll(async () => {
  machine = await warmMachine({ bare: true })
  await machine.done(['import', writeExport(machine.folder, 'chatgpt-sharded', { seed: 11, conversations: 8 }).path])
  await machine.done(['import', writeExport(machine.folder, 'claude', { seed: 12, conversations: 8 }).path])
  content = await held(machine)
})
afterAll(() => machine?.[Symbol.asyncDispose]())

/** Everything that the node of a machine holds. */
async function held(where: Machine, options: Parameters<Machine['serve']>[1] = {}): Promise<Content> {
  await using node = await where.serve([], options)
  return await contentOf(await signIn(node.link))
}
const atScreen = (
  args: readonly string[],
  answers: readonly (readonly [string, string])[] = [],
  options?: Parameters<Machine['line']>[1],
) => atTerminal(machine.line(args, options), machine.environment, answers)
const devices = async (where: Machine): Promise<{ did: string }[]> => {
  await using node = await where.serve()
  return (await (await signIn(node.link)).json('account.get')).devices
}

describe('the recovery phrase', () => {
  it('is shown by “account phrase” in a terminal only until the user confirms the phrase with “account confirm”', async (test) => {
    await requires(test, 'terminal')
    for (const args of [
      ['account', 'phrase'],
      ['account', 'phrase', '--json'],
    ]) {
      const ran = await machine.vivim(args)
      expect(ran.code).not.toBe(0)
      expect(ran.stdout + ran.stderr).toMatch(/terminal only/)
    }
    const first = await atScreen(['account', 'phrase'])
    const words = [...first.screen.replaceAll(styles, '').matchAll(/^ ?\d+ +[a-z]+.*$/gm)].join(' ').match(/[a-z]{3,}/g) ?? []
    expect(words.length).toBe(24)
    phrase = words.join(' ')
    expect((await atScreen(['account', 'phrase'])).screen).toBe(first.screen)

    const wrong = await atScreen(['account', 'confirm'], [['Recovery phrase', [...words.slice(1), words[0]].join(' ')]])
    expect(wrong.code).toBe(1)
    expect(wrong.screen).not.toContain(words[0])
    expect((await machine.done(['status', '--json'])).json().status.warnings).toMatchObject([{ code: 'phrase-unconfirmed' }])
    const right = await atScreen(['account', 'confirm'], [['Recovery phrase', phrase.toUpperCase()]])
    expect(right.code).toBe(0)
    expect(right.screen).not.toContain(phrase)
    const after = await atScreen(['account', 'phrase'])
    expect(after.code).toBe(1)
    expect(after.screen).toMatch(/confirmed/)
    expect((await machine.done(['status', '--json'])).json().status.warnings).toEqual([])
  })
})

describe('a missing key file', () => {
  it('makes commands exit with 1 and suggest “account recover”, without creating a new key or changing the store', async (test) => {
    if (!soak) leaveOut(test, 'runs in the soak suite')
    await requires(test, 'terminal')
    await rename(keyFile(), join(machine.folder, 'aside.json'))
    const before = await readFile(join(machine.data, 'store.db'))
    for (const args of [
      ['serve', '--port', '0'],
      ['serve', '--generate-passphrase', '--port', '0'],
      ['search', 'garden'],
      ['status'],
    ]) {
      const ran = await machine.vivim(args)
      expect(ran.code, args.join(' ')).toBe(1)
      expect(ran.stderr).toMatch(/keys of this store are not in the keychain|keychain\.json is missing/)
      expect(ran.stderr).toMatch(/account recover/)
    }
    await expect(stat(keyFile())).rejects.toMatchObject({ code: 'ENOENT' })
    expect((await readFile(join(machine.data, 'store.db'))).equals(before)).toBe(true)
    // With the key file back, the content is unchanged.
    await rename(join(machine.folder, 'aside.json'), keyFile())
    expect(await held(machine)).toEqual(content)
  })

  it('is replaced by “account recover” with the recovery phrase, which keeps all content and adds the node as a new device', async (test) => {
    await requires(test, 'terminal')
    const [first] = await devices(machine)
    await rm(keyFile())
    const other = await atScreen(['account', 'recover'], [['Recovery phrase', strangers]])
    expect(other.code).toBe(1)
    expect(other.screen).toMatch(/another account|no account/i)
    expect((await atScreen(['account', 'recover'], [['Recovery phrase', 'these are no words of any list']])).screen).toMatch(
      /not a recovery phrase/,
    )
    const recovered = await atScreen(['account', 'recover'], [['Recovery phrase', phrase]])
    expect(recovered.screen).toMatch(/new device/)
    expect(recovered.code).toBe(0)
    expect(await held(machine)).toEqual(content)
    const now = await devices(machine)
    expect(now.length).toBe(2)
    expect(now.map(({ did }) => did)).toContain(first?.did)

    // The new device can write, and the log verifies.
    await machine.done(['import', writeExport(machine.folder, 'openwebui', { seed: 13, conversations: 3 }).path])
    expect((await machine.done(['doctor', '--verify', '--json'])).json()).toMatchObject({ problems: 0 })
    content = await held(machine)
  })
})

describe('the passphrase', () => {
  it('can be changed with “account passphrase” in a terminal, after which the old passphrase is rejected', async (test) => {
    await requires(test, 'terminal')
    expect((await machine.vivim(['account', 'passphrase'])).stderr).toMatch(/terminal only/)
    const bad = await atScreen(
      ['account', 'passphrase'],
      [
        ['Current passphrase', 'not this one'],
        ['New passphrase', 'a new passphrase'],
        ['Repeat passphrase', 'a new passphrase'],
      ],
    )
    expect(bad.code).toBe(1)
    expect(bad.screen).toMatch(/Incorrect passphrase/)
    const changed = await atScreen(
      ['account', 'passphrase'],
      [
        ['Current passphrase', 'correct horse battery staple'],
        ['New passphrase', 'a new passphrase'],
        ['Repeat passphrase', 'another one'],
        ['New passphrase', 'a new passphrase'],
        ['Repeat passphrase', 'a new passphrase'],
      ],
    )
    expect(changed.code).toBe(0)
    expect(changed.screen).not.toContain('a new passphrase')

    const refused = await machine.vivim(['status'])
    expect([refused.code, refused.stderr]).toEqual([1, expect.stringMatching(/Incorrect passphrase/)])
    const unasked = await machine.vivim(['status'], { passphraseFile: null })
    expect([unasked.code, unasked.stderr]).toEqual([1, expect.stringMatching(/--passphrase-file/)])
    const asked = await atScreen(
      ['status'],
      [
        ['Passphrase', 'wrong'],
        ['Passphrase', 'a new passphrase'],
      ],
      { passphraseFile: null },
    )
    expect(asked.code).toBe(0)
    expect(asked.screen).toContain('conversations')

    // Without a running node, one passphrase prompt both opens the store and authenticates the user.
    const once = await atScreen(
      ['account', 'passphrase'],
      [
        ['Current passphrase', 'a new passphrase'],
        ['New passphrase', 'a new passphrase'],
        ['Repeat passphrase', 'a new passphrase'],
      ],
      { passphraseFile: null },
    )
    expect(once.code).toBe(0)
    expect(once.screen.match(/^.*: *$/gm)).toEqual(['Current passphrase: ', 'New passphrase: ', 'Repeat passphrase: '])

    await writeFile(machine.passphraseFile, 'a new passphrase\n')
    expect(await held(machine)).toEqual(content)
  })

  it('triggers a warning from “status” when it is kept in a file that other system users can read', async (test) => {
    await requires(test, 'posix')
    await chmod(machine.passphraseFile, 0o644)
    expect((await machine.done(['status'])).stderr).toMatch(/Other users/)
    await chmod(machine.passphraseFile, 0o600)
  })
})

describe('a data directory', () => {
  it('that a running node has open makes a second “vivim serve” exit with 1 and say that a node is running', async () => {
    await using node = await machine.serve()
    const again = await machine.vivim(['serve', '--port', '0'])
    expect(again.code).toBe(1)
    expect(again.stderr).toMatch(/already running on /)
    expect(again.stderr).toContain(`, at ${node.origin}`)
    // A process that cannot find the socket is stopped by the lock.
    await rm(join(machine.data, 'run'), { recursive: true, force: true })
    const blind = await machine.vivim(['serve', '--port', '0'])
    expect(blind.code).toBe(1)
    expect(blind.stderr).toMatch(new RegExp(`${node.child.pid}|node is running|Another process`))
  })

  it('gets a background integrity check at the next start after the node was killed', async () => {
    const node = await machine.serve()
    await node.kill()
    await using next = await machine.serve()
    const http = await signIn(next.link)
    let { integrity } = await http.json('status.get')
    expect(['checking', 'sound']).toContain(integrity.state)
    while (integrity.state === 'checking') integrity = (await http.json('status.get')).integrity
    expect(integrity).toMatchObject({ state: 'sound', checked: expect.any(Number), problems: [] })
    expect(await contentOf(http)).toEqual(content)
  })

  it('whose index was damaged in a crash is rebuilt at the next start', async () => {
    await using broken = await damagedCopy()
    const http = await signIn(broken.node.link)
    await expect.poll(async () => (await http.json('status.get')).integrity.state).toBe('sound')
    await expect.poll(async () => (await machine.vivim(['doctor', '--verify'], { data: broken.data })).code).toBe(0)
    expect(await readdir(join(broken.data, 'damaged'))).toHaveLength(1)
  })
})

describe('the doctor command', () => {
  it('names the file, the problem and the remedy for a store that does not open', async () => {
    const data = join(machine.folder, 'broken')
    const reported = async (file: string, damage: (path: string) => Promise<unknown>) => {
      await rm(data, { recursive: true, force: true })
      await cp(machine.data, data, { recursive: true })
      await damage(join(data, file))
      const ran = await machine.vivim(['doctor'], { data })
      expect([ran.code, ran.stderr], file).toEqual([1, ''])
      expect(ran.stdout).toContain(`!!  `)
      expect(ran.stdout).toContain(join(data, file))
      return ran.stdout
    }
    expect(await reported('store.db', (path) => truncate(path, 100_000))).toMatch(
      /is truncated: 100000 bytes.*\n→ .*vivim restore/,
    )
    expect(await reported('keychain.json', (path) => writeFile(path, 'garbage'))).toMatch(/→ .*vivim account recover/)
    expect(await reported('store.db', (path) => rm(path))).toMatch(/is missing/)
    // The remaining files are not turned into a new store.
    const served = await machine.vivim(['serve', '--port', '0'], { data })
    expect([served.code, served.stderr]).toEqual([1, expect.stringMatching(/store\.db is missing.*No new database/)])
    expect(await readdir(data)).not.toContain('store.db')
    const none = await machine.vivim(['doctor'], { data: join(machine.folder, 'nowhere') })
    expect([none.code, none.stderr]).toEqual([1, expect.stringMatching(/no store in .* yet/)])
    expect(await readdir(machine.folder)).not.toContain('nowhere')
  })

  it('reports a modified or deleted attachment file (blob) when run with --verify', async () => {
    const data = join(machine.folder, 'copy')
    await cp(machine.data, data, { recursive: true })
    const [blob] = await filesIn(join(data, 'blobs'))
    expect(blob).toBeDefined()
    const file = await open(blob ?? '', 'r+')
    await file.write(Buffer.from([0xff, 0xff, 0xff]), 0, 3, 60)
    await file.close()
    const verified = await machine.vivim(['doctor', '--verify', '--json'], { data })
    expect(verified.code, verified.stderr).toBe(1)
    expect(verified.stderr).toBe('')
    const { problems, found } = verified.json()
    expect(problems).toBe(1)
    expect(found[0].where).toMatch(/^bafkrei/)
    await rm(blob ?? '')
    expect((await machine.vivim(['doctor', '--verify', '--json'], { data })).json().found[0].what).toMatch(/not on this node/)
  })

  it('leaves the library’s content unchanged when it rebuilds the derived tables with --rebuild', async (test) => {
    if (!soak) leaveOut(test, 'runs in the soak suite')
    await machine.done(['doctor', '--rebuild'])
    expect(await held(machine)).toEqual(content)
    expect((await machine.vivim(['doctor', '--rebuild', 'nonsense'])).stderr).toMatch(/nonsense/)
  })
})

describe('a backup', () => {
  it('restores all content on an empty machine, and adds that machine to the account as a new device', async (test) => {
    if (!soak) leaveOut(test, 'runs in the soak suite')
    await requires(test, 'terminal')
    const path = join(machine.folder, 'whole.backup')
    await machine.done(['backup', path])
    await using other = await warmMachine({ bare: true })
    const line = other.line(['restore', path])
    const wrong = await atTerminal(line, other.environment, [['Recovery phrase', strangers]])
    expect(wrong.code).toBe(1)
    expect(await readdir(other.data).catch(() => [])).not.toContain('store.db')
    const restored = await atTerminal(line, other.environment, [['Recovery phrase', phrase]])
    expect(restored.screen).toMatch(/Restored/)
    expect(restored.code).toBe(0)
    expect(await held(other)).toEqual(content)
    expect((await other.done(['doctor', '--verify', '--json'])).json()).toMatchObject({ problems: 0 })
    expect((await devices(other)).length).toBe(3)
    expect(epochOf(other)).not.toEqual(epochOf(machine))
  })
})

/** A node on a copy of the data with a page overwritten, as an unclean end leaves it to be checked. */
async function damagedCopy() {
  const data = join(machine.folder, 'damaged')
  await cp(machine.data, data, { recursive: true })
  const db = lookInto(data)
  const { page } = db.prepare("SELECT pageno AS page FROM dbstat WHERE name = 'chunk_name' AND pagetype = 'leaf'").get() as {
    page: number
  }
  const size = db.pragma('page_size', { simple: true }) as number
  db.close()
  const file = await open(join(data, 'store.db'), 'r+')
  await file.write(Buffer.alloc(size, 0xa5), 0, size, (page - 1) * size)
  await file.close()
  await writeFile(join(data, 'running'), '1\n')
  const node: Serving = await machine.serve([], { data })
  return { data, node, [Symbol.asyncDispose]: () => node[Symbol.asyncDispose]() }
}

async function filesIn(folder: string): Promise<string[]> {
  const entries = await readdir(folder, { withFileTypes: true, recursive: true })
  return entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name))
}

function epochOf({ data }: Machine): unknown {
  const db = lookInto(data)
  const row = db.prepare('SELECT hex(epoch) AS epoch FROM account').get()
  db.close()
  return row
}
