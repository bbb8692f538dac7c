import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import * as fc from 'fast-check'
import { beforeEach, describe, expect, it } from 'vitest'
import { agentHome } from '../../../tests/kit/services/agent-home.ts'
import { type AgentClient, agentClients, setupTargets } from '../../contract/api/library/agents.ts'
import { hookEdit } from './hook-edits.ts'
import { configuredServer, serverLists } from './server-entry.ts'
import { applySetup, describeSetup } from './setup.ts'

let { home, host, put, read, files } = {} as ReturnType<typeof agentHome>
beforeEach(() => {
  ;({ home, host, put, read, files } = agentHome())
})

async function serverOf(client: AgentClient) {
  const [list] = serverLists(host.agentFolders, client)
  return list && (await configuredServer(list))
}

describe('the hook that prints the brief', () => {
  const own = '{"type":"command","command":"say hello"}'
  it.each([
    ['claude-code', '.claude/settings.json', `{"hooks":{"SessionStart":[{"hooks":[${own}]}],"Stop":[]},"model":"x"}`],
    ['claude-code', '.claude/settings.json', '\ufeff{\r\n\t"model": "x"\r\n}\r\n'],
    ['codex', '.codex/hooks.json', `{\n    "hooks": {\n        "Stop": [{ "hooks": [${own}] }]\n    }\n}`],
    [
      'gemini-cli',
      '.gemini/settings.json',
      `{\n  // mine\n  "hooks": { "SessionStart": [\n    {"hooks": [${own}]}, // why\n  ] },\n}\n`,
    ],
    ['cursor', '.cursor/hooks.json', '{"version": 1, "hooks": {"sessionStart": [{"command": "say hello"}]}}'],
  ] as const)(
    'is added once beside the user’s settings of %s, which an undo restores byte for byte',
    async (client, name, content) => {
      put(name, content)
      await applySetup(host, client, true)
      await applySetup(host, client, true)
      expect(read(name).split(`'/opt/my app/vivim' recall --hook ${client} --data /data"`)).toHaveLength(2)
      expect(read(name).includes('say hello')).toBe(content.includes('say hello'))
      await applySetup(host, client, false)
      expect(files()).toEqual({ [name]: content })
    },
  )

  it('leaves any settings file as it was when it is added and removed', async () => {
    const edit = hookEdit('settings.json', 'SessionStart', { command: 'vivim recall --hook codex --data d' })
    const hooks = fc.record(
      { Stop: fc.jsonValue(), SessionStart: fc.array(fc.jsonValue(), { minLength: 1 }) },
      { requiredKeys: ['Stop'] },
    )
    const settings = fc.record({ first: fc.jsonValue(), hooks, last: fc.jsonValue() }, { requiredKeys: [] })
    await fc.assert(
      fc.property(settings, fc.constantFrom('', ' ', '    ', '\t'), (value, indent) => {
        const text = JSON.stringify(value, null, indent)
        const added = edit.apply(text, true) ?? ''
        expect(JSON.parse(added).hooks.SessionStart.at(-1)).toEqual({ command: 'vivim recall --hook codex --data d' })
        expect(edit.apply(added, false)).toBe(text)
      }),
      { examples: [[{ hooks: { Stop: null, SessionStart: [{ url: 'https://example.org' }] } }, '']] },
    )
  })

  it('is removed without a command that the user added to its group', async () => {
    await applySetup(host, 'codex', true)
    const settings = JSON.parse(read('.codex/hooks.json'))
    settings.hooks.SessionStart[0].hooks.push(JSON.parse(own))
    put('.codex/hooks.json', JSON.stringify(settings))
    await applySetup(host, 'codex', false)
    expect(JSON.parse(read('.codex/hooks.json')).hooks.SessionStart).toMatchObject([{ hooks: [JSON.parse(own)] }])
  })

  it.each(agentClients)('is removed from %s by a new setup without it', async (client) => {
    await applySetup(host, client, true)
    await applySetup(host, client, true, { recall: false })
    expect(Object.values(files()).join()).not.toContain('recall')
    expect((await describeSetup(host, client)).installed).toBe(true)
  })

  it.each(['{"hooks": ', '{"hooks": []}', '{"hooks": {"SessionStart": {}}}', '[]'])(
    'stops the whole setup if its file holds %j',
    async (content) => {
      put('.claude/settings.json', content)
      await expect(applySetup(host, 'claude-code', true)).rejects.toMatchObject({
        detail: expect.stringContaining('settings.json'),
      })
      expect(files()).toEqual({ '.claude/settings.json': content })
    },
  )

  it('is not needed for a setup without it, or for its undo, if its file is malformed', async () => {
    put('.claude/settings.json', '{"hooks": ')
    await applySetup(host, 'claude-code', true, { recall: false })
    await applySetup(host, 'claude-code', false)
    expect(files()).toEqual({ '.claude/settings.json': '{"hooks": ' })
  })
})

describe('what an agent may read', () => {
  const accessOf = async (client: AgentClient) => {
    const { reads, readsChosen } = await describeSetup(host, client)
    return [reads, readsChosen]
  }

  it.each(agentClients)('stays as chosen for %s until it is chosen again', async (client) => {
    expect(await accessOf(client)).toEqual([undefined, undefined])
    expect(await applySetup(host, client, true, { reads: 'sessions' })).toMatchObject({ reads: 'sessions', readsChosen: true })
    await applySetup(host, client, true, { readsIfNew: 'all' })
    expect(await accessOf(client)).toEqual(['sessions', true])
    await applySetup(host, client, true, { reads: 'all' })
    expect((await serverOf(client))?.options.join(' ')).toBe(`--write --client ${client} --data /data --reads all`)
    expect(await applySetup(host, client, false)).not.toHaveProperty('reads')
  })

  it('is everything for an entry without the choice, whatever new entries get', async () => {
    await applySetup(host, 'codex', true)
    for (const client of ['codex', 'cursor'] as const) await applySetup(host, client, true, { readsIfNew: 'sessions' })
    expect([await accessOf('codex'), await accessOf('cursor')]).toEqual([
      ['all', false],
      ['sessions', true],
    ])
  })
})

describe('the files that the setup of 0.4.0 wrote', () => {
  const made = gunzipSync(readFileSync(join(import.meta.dirname, '../../../tests/compat/0.4.0/agents/made.json.gz')))
  const written: Record<string, string> = JSON.parse(made.toString()).setup
  function restore(change = (text: string) => text): void {
    for (const [name, text] of Object.entries(written))
      put(name, change(text).replaceAll('{node}', '/old/node').replaceAll('{checkout}', '/old').replaceAll('{data}', '/data'))
  }

  it.each(agentClients)('count as a setup of %s without the brief', async (client) => {
    restore()
    const { installed, recall, problem } = await describeSetup(host, client)
    expect([installed, Boolean(recall), problem]).toEqual([true, false, undefined])
  })

  it.each(agentClients)('keep the user’s limits when %s is set up again', async (client) => {
    restore((text) => text.replace('"--write",', '"--tag", "work",').replace('"{data}"', '"{data}", "--project=my orchard"'))
    const { recall, limited } = await applySetup(host, client, true)
    expect(limited).toBe(true)
    const line = ['/opt/my app/vivim', 'mcp', '--client', client, '--data', '/data', '--tag', 'work', '--project=my orchard']
    expect([(await serverOf(client))?.line, recall]).toEqual([line, client === 'claude-desktop' ? undefined : true])
  })

  it('keep the other fields of an entry, and give its passphrase file to the hook', async () => {
    restore((text) => text.replace('"{data}" ]', '"{data}", "--passphrase-file", "/key" ]\nenabled_tools = ["search"]'))
    await applySetup(host, 'codex', true)
    expect((await serverOf('codex'))?.entry).toMatchObject({ enabled_tools: ['search'] })
    expect(read('.codex/hooks.json')).toContain('--data /data --passphrase-file /key')
  })

  it.each([false, true])('are all removed by an undo (after a new setup: %s)', async (isUpgraded) => {
    restore()
    for (const on of isUpgraded ? [true, false] : [false]) for (const client of agentClients) await applySetup(host, client, on)
    expect(files()).toEqual({})
    expect(existsSync(join(home, '.codex'))).toBe(true)
  })
})

describe('the files that the setup of 0.5.0 wrote', () => {
  const made = gunzipSync(readFileSync(join(import.meta.dirname, '../../../tests/compat/0.5.0/agents/made.json.gz')))
  beforeEach(() => {
    for (const [name, text] of Object.entries<string>(JSON.parse(made.toString()).setup))
      put(name, text.replaceAll('{node}', '/old/node').replaceAll('{checkout}', '/old').replaceAll('{data}', '/data'))
  })

  it.each(agentClients)('are rewritten for %s, with the same access', async (client) => {
    const hasHook = client === 'claude-desktop' ? undefined : true
    const before = await describeSetup(host, client)
    const { options } = (await serverOf(client)) ?? {}
    expect([before.installed, before.recall, before.reads, before.readsChosen]).toEqual([true, hasHook, 'all', false])
    const done = await applySetup(host, client, true, { readsIfNew: 'sessions' })
    expect([done.hookChanged, (await serverOf(client))?.options]).toEqual([hasHook, options])
    for (const { path } of done.files) expect(readFileSync(path, 'utf8')).not.toContain('/old/')
  })

  it('are all removed by an undo', async () => {
    for (const target of setupTargets) await applySetup(host, target, false)
    expect(files()).toEqual({})
  })
})
