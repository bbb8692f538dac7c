/**
 * A real Docker engine on a host of a test's internet (Linux with cgroup v1, as root). Its mounts, processes and firewall rules
 * exist only in its own namespaces. Its images are kept between runs, so a second engine waits until the first has stopped.
 */
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { until } from '../mail/nodes.ts'
import type { Host } from '../network/internet.ts'
import { findProgram } from '../programs.ts'

const CONTROLLERS = 'cpu cpuacct cpuset memory devices freezer blkio pids'

export type Docker = (...args: string[]) => Promise<string>
export interface DockerEngine extends AsyncDisposable {
  docker: Docker
  /** Runs `docker compose up` with `image` under the name `vivim`, which the dialog's Compose file uses. */
  up(composeFile: string, image: string): Promise<void>
  compose: Docker
  log(): Promise<string>
}

export const hasCgroupV1 = (): boolean => existsSync('/sys/fs/cgroup/memory')

/** A folder that outlasts the run. Anyone can write in the temporary folder, so it must be root's own. */
export function keptFolder(name: string): string {
  const folder = join(tmpdir(), name)
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  if (statSync(folder).uid !== 0) throw new Error(`${folder} belongs to another user`)
  return folder
}

/** `authority` (PEM) and `variables` stand in for the public internet's certificates and servers. */
export async function startDocker(
  host: Host,
  folder: string,
  authority: string,
  variables: Record<string, string>,
): Promise<DockerEngine> {
  const programs = dirname(findProgram('dockerd') ?? '')
  const env = { HOME: folder, PATH: `${programs}:/usr/sbin:/usr/bin`, DOCKER_HOST: `unix://${folder}/docker.sock` }
  const runner =
    (program: string): Docker =>
    async (...args) =>
      (await promisify(execFile)(program, args, { env, cwd: folder, maxBuffer: 1 << 26 })).stdout.trim()
  const [docker, compose] = [runner('docker'), runner(findProgram('docker-compose') ?? '')]

  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'authority.pem'), authority)
  const environment = { ...variables, NODE_EXTRA_CA_CERTS: '/authority.pem' }
  const override = { name: 'vivim', services: { vivim: { environment, volumes: ['./authority.pem:/authority.pem:ro'] } } }
  writeFileSync(join(folder, 'compose.override.yaml'), JSON.stringify(override))
  // The daemons write to /run, /etc and /opt. A new mount of the cgroups keeps the containers below the test's own.
  const script = `echo started; mount --make-rprivate /; mount -t tmpfs tmpfs /run
    for top in etc opt; do
      mkdir -p "$HOME/$top/upper" "$HOME/$top/work"
      mount -t overlay overlay -o "lowerdir=/$top,upperdir=$HOME/$top/upper,workdir=$HOME/$top/work" /$top
    done
    rm -f /etc/resolv.conf; echo 'nameserver ${host.address}' >/etc/resolv.conf
    mount -t tmpfs tmpfs /sys/fs/cgroup
    for one in ${CONTROLLERS}; do mkdir /sys/fs/cgroup/$one; mount -t cgroup -o $one cgroup /sys/fs/cgroup/$one; done
    echo '{}' >"$HOME/daemon.json"
    dockerd --config-file "$HOME/daemon.json" --data-root "$0" --exec-root /run/docker -H "$DOCKER_HOST" --cgroup-parent /vivim &
    read -r _ || true
    kill $!; wait; rmdir /sys/fs/cgroup/*/vivim`
  const kept = keptFolder('vivim-docker')
  const line = ['unshare', '-mpfC', '--mount-proc', '--kill-child', 'sh', '-ec', script, kept]
  const daemon = host.start(['flock', '--no-fork', kept, ...line], env)
  let said = ''
  daemon.stderr?.on('data', (text) => {
    said += text
  })
  await new Promise((resolve) => daemon.once('exit', resolve).stdout?.once('data', resolve))
  const removeContainers = async (): Promise<void> => {
    for (const id of (await docker('ps', '--all', '--quiet')).split('\n').filter(Boolean)) await docker('rm', '-fv', id)
  }
  await until(() => docker('info').then(Boolean, () => false), 60_000).catch((cause: unknown) => {
    throw new Error(`Docker did not start: ${said.slice(-2000)}`, { cause })
  })
  // A run that was killed may have left some.
  await removeContainers()

  return {
    docker,
    compose,
    async up(composeFile, image) {
      writeFileSync(join(folder, 'compose.yaml'), composeFile)
      await docker('tag', image, 'vivim')
      await compose('up', '--detach')
    },
    log: () => compose('logs', '--no-color').catch(String),
    async [Symbol.asyncDispose]() {
      await removeContainers()
      await docker('network', 'prune', '--force')
      daemon.stdin?.end()
      await once(daemon, 'exit')
    },
  }
}
