/** Setup beside what the user and other tools keep in the same files. */
import { chmodSync, existsSync, lstatSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { parse } from 'jsonc-parser'
import { describe, expect, it } from 'vitest'
import { agentHome } from '../../../tests/kit/services/agent-home.ts'
import { serverEdit } from './settings-edits.ts'
import { applySetup, describeSetup } from './setup.ts'
import { readToml } from './toml-text.ts'
import { writeAll } from './write-all.ts'

const hookFile = (hook: object): string =>
  JSON.stringify({ hooks: { SessionStart: [{ hooks: [{ type: 'command', ...hook }] }] } })
const CODEX = '.codex/config.toml'

describe('a hook that is already there', () => {
  it.each([
    { command: 'othermem recall --hook claude-code' },
    { command: 'notekeeper recall --hook --project boats' },
    { command: '/home/vivim/othermem recall --hook claude-code --data /data' },
    { command: 'othermem', args: ['recall', '--hook', 'claude-code', '--data', '/data'] },
    { command: 'vivim recall --hook claude-code' },
    { command: 'backup; vivim recall --hook claude-code --data /data' },
    { command: 'vivim recall --hook claude-code --data /data | tee log' },
  ])('survives setup and undo if it is %j', async (hook) => {
    const { host, put, files } = agentHome()
    put('.claude/settings.json', hookFile(hook))
    for (const on of [false, true, false]) await applySetup(host, 'claude-code', on)
    expect(files()).toEqual({ '.claude/settings.json': hookFile(hook) })
  })

  it.each([
    { command: `/usr/bin/node '/home/o'\\''neil/my code/out/node/vivim.js' recall --hook claude-code --data '/a b'` },
    { command: '/opt/Chats.AppImage --ozone-platform=headless --cli -- recall --hook claude-code --data /d --account did' },
    { command: '& "C:\\Program Files\\VIVIM\\VIVIM.exe" --cli -- recall --hook claude-code --data "C:\\Users\\Zoë"' },
    { command: '& "C:\\a`$b\\node.exe" "C:\\a`$b\\vivim.mjs" recall --hook claude-code --data "C:\\d" | Write-Output' },
    { command: 'C:\\v\\node.exe', args: ['C:\\v\\vivim.mjs', 'recall', '--hook', 'claude-code', '--data', 'C:\\d'] },
  ])('is removed as ours if it is %j', async (hook) => {
    const { host, put, files } = agentHome()
    put('.claude/settings.json', hookFile(hook))
    await applySetup(host, 'claude-code', false)
    expect(files()).toEqual({ '.claude/settings.json': '{}' })
  })
})

it('gives Claude Code on Windows a whole command once Cursor, which drops “args”, is there too', async () => {
  const { host, put, read } = agentHome()
  const windows = { ...host, platform: 'win32' as const, cliCommand: ['C:\\My Apps\\VIVIM.exe', '--cli', '--'] }
  await applySetup(windows, 'claude-code', true)
  put('.cursor/mcp.json', '{}')
  await applySetup(windows, 'claude-code', true)
  const command = '& "C:\\My Apps\\VIVIM.exe" --cli "--" recall --hook claude-code --data "/data" | Write-Output'
  expect(JSON.parse(read('.claude/settings.json')).hooks.SessionStart).toEqual([
    expect.objectContaining({ hooks: [{ type: 'command', command, shell: 'powershell', timeout: 10 }] }),
  ])
})

describe('comments', () => {
  it('stay in a JSON file wherever they are when the entry is removed', async () => {
    const edit = serverEdit({ path: 'settings.json', section: 'mcp' }, {})
    const gap = fc.constantFrom('', ' ', '\n  ', ' // note\n', ' // note\r\n  ', '/* note */')
    const names = fc.shuffledSubarray(['a', 'b', 'vivim']).map((some) => [...new Set([...some, 'vivim'])])
    await fc.assert(
      fc.property(names, fc.boolean(), fc.iterator(gap, { minLength: Infinity }), (members, hasLastComma, gaps) => {
        const spaced = (token: string): string => gaps.next().value + token + gaps.next().value
        const list = members.map((name) => spaced(`"${name}": {"args": ["--client"]}`)).join(',') + (hasLastComma ? ',' : '')
        const text = `{${spaced('"x": 1')},${spaced(`"mcp": {${list}}`)},${spaced('"y": 2')}}`
        const after = edit.apply(text, false) ?? ''
        const { mcp = {}, ...rest } = parse(after)
        expect([rest, Object.keys(mcp)]).toEqual([{ x: 1, y: 2 }, members.filter((name) => name !== 'vivim')])
        expect(after.split('note')).toHaveLength(text.split('note').length)
      }),
    )
  })

  it('inside Codex’s entry survive a new setup and an undo', async () => {
    const { host, put, read } = agentHome()
    const own = 'notes = """\n[mcp_servers.vivim]\n"""\n'
    put(CODEX, own)
    await applySetup(host, 'codex', true)
    put(
      CODEX,
      read(CODEX)
        .replace('args = [ ', '# only the ferry project\n\nargs = [\n# why\n')
        .replace('\n\n[mcp_servers.vivim]', '\n\n [mcp_servers."vivim"]'),
    )
    await applySetup(host, 'codex', true, { reads: 'sessions' })
    expect((await describeSetup(host, 'codex')).reads).toBe('sessions')
    await applySetup(host, 'codex', false)
    expect(read(CODEX).trim()).toBe(`${own}# only the ferry project`)
  })
})

describe('Codex’s hook', () => {
  const own = '[[hooks.SessionStart]]\n[[hooks.SessionStart.hooks]]\ntype = "command"\ncommand = "true"\n'

  it('joins the user’s hooks in config.toml, which an undo restores', async () => {
    const { host, put, read, files } = agentHome()
    put(CODEX, own)
    await applySetup(host, 'codex', true)
    await applySetup({ ...host, cliCommand: ['/new/vivim'] }, 'codex', true)
    const commands = [{ command: 'true' }, { command: '/new/vivim recall --hook codex --data /data' }]
    expect(readToml(read(CODEX))).toMatchObject({ hooks: { SessionStart: commands.map((one) => ({ hooks: [one] })) } })
    expect(files()).not.toHaveProperty(['.codex/hooks.json'])
    await applySetup(host, 'codex', false)
    expect(files()).toEqual({ [CODEX]: own })
  })

  it('moves out of hooks.json once config.toml has hooks', async () => {
    const { host, put, read, files } = agentHome()
    await applySetup(host, 'codex', true)
    put(CODEX, read(CODEX) + own)
    expect(await applySetup(host, 'codex', true)).toMatchObject({ hookChanged: true })
    expect(files()).not.toHaveProperty(['.codex/hooks.json'])
  })

  it.each(['[hooks.state."x"]\ntrusted_hash = "y"\n', '[hooks]\nSessionStart = [{ hooks = [{ command = "true" }] }]\n'])(
    'goes to hooks.json beside %j',
    async (content) => {
      const { host, put, read } = agentHome()
      put(CODEX, content)
      await applySetup(host, 'codex', true)
      expect(read('.codex/hooks.json')).toContain('recall')
    },
  )
})

describe.skipIf(process.platform === 'win32')('a settings file', () => {
  it('that is read-only leaves the program unchanged, until the user has added the text', async () => {
    const { host, home, put, files } = agentHome()
    const path = put('.claude/settings.json', '{}')
    chmodSync(path, 0o444)
    await expect(applySetup(host, 'claude-code', true)).rejects.toMatchObject({
      detail: `${path} is read-only. Nothing was changed.`,
    })
    expect([files(), readdirSync(join(home, '.claude'))]).toEqual([{ '.claude/settings.json': '{}' }, ['settings.json']])

    const hook = (await describeSetup(host, 'claude-code')).files.at(-1)?.content ?? ''
    chmodSync(path, 0o644)
    chmodSync(put('.claude/settings.json', JSON.stringify(JSON.parse(hook))), 0o444)
    expect(await applySetup(host, 'claude-code', true)).toMatchObject({ installed: true, recall: true })
  })

  it('is put back if a later one cannot be replaced', async () => {
    const { home, put, files } = agentHome()
    mkdirSync(join(home, 'folder'))
    const changes = [
      { path: put('changed', 'old'), before: 'old', after: 'new' },
      { path: put('removed', 'old'), before: 'old', after: undefined },
      { path: join(home, 'new/added'), before: undefined, after: 'new' },
      { path: join(home, 'folder'), before: undefined, after: 'new' },
    ]
    await expect(writeAll(changes)).rejects.toMatchObject({ detail: expect.stringContaining('folder cannot be written') })
    expect([files(), existsSync(join(home, 'new'))]).toEqual([{ changed: 'old', removed: 'old' }, false])
  })

  it('is changed without touching the user’s draft of it', async () => {
    const { host, put, files } = agentHome()
    put('.claude/settings.json', '{"model":"m"}')
    put('.claude/settings.json.new', 'a draft')
    const before = files()
    for (const on of [true, false]) await applySetup(host, 'claude-code', on)
    expect(files()).toEqual(before)
  })

  it('that is a link to a missing file stays a link', async () => {
    const { host, home, read } = agentHome()
    mkdirSync(join(home, '.claude'))
    symlinkSync('../dotfiles/settings.json', join(home, '.claude/settings.json'))
    await applySetup(host, 'claude-code', true)
    expect(lstatSync(join(home, '.claude/settings.json')).isSymbolicLink()).toBe(true)
    expect(read('dotfiles/settings.json')).toContain('recall')
  })
})
