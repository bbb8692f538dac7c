/** `vivim setup --at-login` under a real systemd user manager, which has its own namespaces, control group and home. */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { readHolder } from '../../node-core/adapters/storage-sqlite/holder.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { longPoll } from '../kit/nodes/paired-nodes.ts'
import { atTerminal } from '../kit/nodes/terminal.ts'
import { leaveOut, requires, requiresPrograms } from '../kit/requires.ts'

const INSIDE = `mount -t tmpfs none /run && mkdir -p /run/systemd/system && mount -t cgroup2 none /sys/fs/cgroup && ip link set lo up &&
  while :; do /lib/systemd/systemd --user; sleep 1; done`

/** A manager moves every process of its control group, so it gets an empty one below this process's. */
function newControlGroup(): string | undefined {
  const mounted = /^\S+ (\S+) cgroup2 /m.exec(readFileSync('/proc/mounts', 'utf8'))?.[1]
  const own = /^0::(.*)/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1]
  try {
    return mounted && own && mkdtempSync(join(mounted, own, 'vivim-test-'))
  } catch {
    return undefined
  }
}

it('keeps VIVIM on through a crash, another node and a new sign-in, until it is undone', {
  timeout: 300_000,
}, async (context) => {
  await requires(context, 'network')
  await requires(context, 'terminal')
  requiresPrograms(context, 'systemctl')
  const group = newControlGroup() ?? leaveOut(context, 'no control group can be made here')
  await using cleanup = new AsyncDisposableStack()
  cleanup.defer(() => {
    for (const name of [
      ...globSync('**/', { cwd: group })
        .filter((one) => one !== '.')
        .sort()
        .reverse(),
      '',
    ])
      rmdirSync(join(group, name))
  })
  const inside = (line: readonly string[]): string[] => {
    const spaces = `/proc/${manager.pid}/ns`
    return ['nsenter', `--mount=${spaces}/mnt`, `--net=${spaces}/net`, `--pid=${spaces}/pid_for_children`, ...line]
  }
  const machine = cleanup.use(await newMachine({ place: inside }))
  const home = join(machine.folder, `Zoë's "home" $x 100%`)
  mkdirSync(home)
  const env = Object.assign(machine.environment, { HOME: home })
  const unshare = 'echo $$ >"$0/cgroup.procs" && exec unshare --cgroup --mount-proc --net --pid --kill-child sh -c "$1"'
  const manager = spawn('sh', ['-c', unshare, group, INSIDE], { env, stdio: 'ignore' })
  cleanup.defer(async () => {
    manager.kill('SIGKILL')
    await once(manager, 'exit')
    await expect.poll(() => readFileSync(join(group, 'cgroup.events'), 'utf8'), longPoll).toContain('populated 0')
  })
  function run(...line: string[]): string {
    const [program = '', ...args] = inside(line)
    return spawnSync(program, args, { env, encoding: 'utf8' }).stdout.trim()
  }
  const unit = (property: string): string => run('systemctl', '--user', 'show', '--value', '-p', property, 'vivim.service')
  async function servingProcess(other?: string): Promise<string> {
    const isServing = async () => unit('MainPID') !== other && String((await readHolder(machine.data))?.pid) === unit('MainPID')
    await expect.poll(isServing, longPoll).toBe(true)
    return unit('MainPID')
  }
  await expect.poll(() => existsSync(join(machine.folder, 'run/systemd/private')), longPoll).toBe(true)

  expect((await machine.done(['setup', '--at-login'])).stderr).toContain('VIVIM is on')
  const first = await servingProcess()
  expect((await machine.done(['link'])).stdout).toContain('#link=')

  run('systemctl', '--user', 'kill', '--signal=KILL', 'vivim.service')
  const second = await servingProcess(first)

  const other = await machine.serve()
  expect(String((await readHolder(machine.data))?.pid)).not.toBe(second)
  run('sh', '-c', `kill ${(await readHolder(machine.data))?.pid}`)
  await once(other.child, 'exit')
  expect(await servingProcess()).toBe(second)

  run('systemctl', '--user', 'exit')
  await servingProcess(second)

  await machine.done(['stop'])
  await expect.poll(() => unit('ActiveState'), longPoll).toBe('inactive')
  await machine.done(['setup', '--at-login'])

  await machine.done(['setup', '--at-login', '--undo'])
  mkdirSync(join(home, '.codex'))
  const answering = (keepOn: string) =>
    atTerminal(inside(machine.line(['setup', '--reads', 'all'])), env, [
      ['Keep VIVIM on?', keepOn],
      ['Make these changes?', 'y'],
      ['Backup folder', 'n'],
      ['Recovery sheet:', 'n'],
    ])
  expect([(await answering('')).code, unit('MainPID')]).toEqual([0, '0'])
  expect((await answering('y')).screen).toContain('VIVIM is on')
  await servingProcess()

  await machine.done(['setup', '--undo'])
  expect([unit('MainPID'), globSync('.config/systemd/**/vivim*', { cwd: home }), await readHolder(machine.data)]).toEqual([
    '0',
    [],
    undefined,
  ])
})
