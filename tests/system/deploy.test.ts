/** Validates the deployment files with the tools that read them. No container is built or run. */
import { execFile } from 'node:child_process'
import { generateKeyPairSync, randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { cp, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { describe, expect, it } from 'vitest'
import { settingFromText, settings, validateSetting, variableOf } from '../../node-core/config/config.ts'
import { composeFile } from '../../node-core/contract/home-server.ts'
import { newServer } from '../../node-core/http/listeners/listener.ts'
import { createService, freePort, inheritedEnvironment, programPath } from '../../resources/cluster/service.ts'
import { testFolder } from '../kit/cleanup.ts'
import { requiresPrograms } from '../kit/requires.ts'
import { startEtcd } from '../kit/services/etcd.ts'

const deploy = join(import.meta.dirname, '../../resources/deploy')

const run = (program: string, args: string[], env: Record<string, string>) =>
  promisify(execFile)(programPath(program), args, { env: { ...inheritedEnvironment(), ...env } })

/** Fails for a `VIVIM_*` variable that the node would ignore or reject. */
function expectValidSettings(environment: Record<string, string | undefined>): void {
  for (const [name, value] of Object.entries(environment)) {
    if (!name.startsWith('VIVIM_') || name === 'VIVIM_DATA') continue
    const key = Object.keys(settings.shape).find((one) => variableOf(one) === name) ?? name
    expect(settings.shape, name).toHaveProperty(key)
    if (value !== undefined && !name.endsWith('_FILE')) expect(validateSetting(key, settingFromText(key, value))).toBeUndefined()
  }
}

interface ComposeService {
  image?: string
  environment?: Record<string, string>
  ports?: { published: string }[]
  volumes?: { type: string; source: string }[]
}

describe('the Docker Compose deployment', () => {
  const variables = { VIVIM_DOMAIN: 'vivim.example.org', DATABASE_PASSWORD: 'one', ADMIN_PASSWORD: 'two' }
  const config = async (file: string, env: Record<string, string>): Promise<Record<string, ComposeService>> => {
    const { stdout } = await run('docker-compose', ['--file', file, '--profile', 'setup', 'config', '--format', 'json'], {
      HOME: testFolder(),
      ...env,
    })
    return JSON.parse(stdout).services
  }

  it.for([
    { file: 'compose.yaml', nodes: 3, published: ['caddy'] },
    { file: 'cluster/compose.yaml', nodes: 3, published: ['haproxy'] },
    { file: 'citus/compose.yaml', nodes: 2, published: ['caddy'] },
  ])(
    'has valid VIVIM_* settings, and publishes only the reverse proxy’s ports, in the Compose file $file',
    async ({ file, nodes, published }, context) => {
      requiresPrograms(context, 'docker-compose')
      const services = Object.entries(await config(join(deploy, file), variables))
      const own = services.filter(([, { image }]) => image === 'vivim')
      expect(own).toHaveLength(nodes)
      for (const [, { environment = {} }] of own) expectValidSettings(environment)
      expect(services.filter(([, { ports }]) => ports).map(([name]) => name)).toEqual(published)
      const mounted = services.flatMap(([, { volumes = [] }]) => volumes).filter(({ type }) => type === 'bind')
      expect(mounted.filter(({ source }) => !existsSync(source))).toEqual([])
      await expect(config(join(deploy, file), {})).rejects.toThrow(/Set [A-Z_]+/)
    },
  )

  it('publishes the chosen port and mounts the chosen folder in a home server’s Compose file', async (context) => {
    requiresPrograms(context, 'docker-compose')
    const file = join(testFolder(), 'compose.yaml')
    await writeFile(
      file,
      composeFile('nas.local:8747', 'vivim://pair/link', null, { path: '/mnt/My apps/vivim', owner: '99:100' }),
    )
    expect((await config(file, { COMPOSE_PROJECT_NAME: 'vivim' }))['vivim']).toMatchObject({
      ports: [{ published: '8747', target: 4747 }],
      volumes: [{ type: 'bind', source: '/mnt/My apps/vivim', target: '/vivim' }],
      user: '99:100',
      environment: { VIVIM_HOME_SERVER: 'nas.local:8747', VIVIM_JOIN: 'vivim://pair/link', VIVIM_PASSPHRASE_FILE: '' },
    })
  })

  it('sets environment variables that make the HAProxy configuration valid', async (context) => {
    requiresPrograms(context, 'docker-compose', 'haproxy', 'openssl')
    const { haproxy } = await config(join(deploy, 'cluster/compose.yaml'), variables)
    const certificate = join(testFolder(), 'certificate.pem')
    const request = ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=vivim.example.org']
    await run('openssl', [...request, '-keyout', `${certificate}.key`, '-out', certificate], {})
    // The services' names become loopback, so that the check looks up nothing.
    const entries = Object.entries(haproxy?.environment ?? {}).map(([name, value]) => [
      name,
      value.replace(/^[a-z]+\d:/, '127.0.0.1:'),
    ])
    const env = { ...Object.fromEntries(entries), TLS_CERTIFICATE: certificate }
    const { stderr } = await run('haproxy', ['-c', '-f', join(deploy, 'haproxy.cfg')], env)
    expect(stderr).not.toMatch(/WARNING|ALERT/)
  })
})

it('HAProxy keeps an idle connection open for longer than a node announces to its clients', async () => {
  const [, seconds] = /timeout http-keep-alive (\d+)s/.exec(await readFile(join(deploy, 'haproxy.cfg'), 'utf8')) ?? []
  expect(Number(seconds) * 1000).toBeGreaterThan(newServer(() => {}, new AbortController().signal).keepAliveTimeout)
})

it('Kubernetes accepts the shipped deployment manifests under the “restricted” pod security standard', {
  timeout: 240_000,
}, async (context) => {
  requiresPrograms(context, 'etcd', 'kube-apiserver', 'kubectl')
  const folder = testFolder()
  await using etcd = await startEtcd()
  const [port, token] = [await freePort(), randomBytes(16).toString('hex')]
  const [key, tokens] = [join(folder, 'key.pem'), join(folder, 'tokens.csv')]
  await writeFile(key, generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ type: 'pkcs1', format: 'pem' }))
  await writeFile(tokens, `${token},test,test,system:masters\n`)
  const connection = [`--server=https://127.0.0.1:${port}`, `--token=${token}`, `--certificate-authority=${folder}/apiserver.crt`]
  const kubectl = (...args: string[]) => run('kubectl', [...connection, ...args], { HOME: folder })
  const server = createService({
    program: programPath('kube-apiserver'),
    args: [
      ...[
        `--etcd-servers=http://${etcd.address}`,
        `--cert-dir=${folder}`,
        `--secure-port=${port}`,
        `--token-auth-file=${tokens}`,
      ],
      ...['--bind-address=127.0.0.1', '--advertise-address=127.0.0.1', '--endpoint-reconciler-type=none'],
      ...[`--service-account-key-file=${key}`, `--service-account-signing-key-file=${key}`],
      ...['--service-account-issuer=https://127.0.0.1', '--service-cluster-ip-range=10.96.0.0/24'],
    ],
    cwd: folder,
    logFile: join(folder, 'log'),
    ready: async () => (await kubectl('get', '--raw', '/readyz')).stdout === 'ok',
  })
  await using cleanup = new AsyncDisposableStack()
  cleanup.defer(() => server.kill())
  await server.start()
  await kubectl('create', 'namespace', 'vivim')
  await kubectl('label', 'namespace', 'vivim', 'pod-security.kubernetes.io/warn=restricted')
  const dryRun = (path: string) =>
    kubectl('apply', '--kustomize', path, '--dry-run=server', '--warnings-as-errors', '--output=json')

  const { items } = JSON.parse((await dryRun(join(deploy, 'kubernetes'))).stdout)
  const byKind = Object.fromEntries(items.map((item: { kind: string }) => [item.kind, item]))
  const { replicas, template } = byKind.Deployment.spec
  expect(replicas).toBe(3)
  expect(byKind.PodDisruptionBudget.spec).toMatchObject({
    maxUnavailable: 1,
    selector: { matchLabels: template.metadata.labels },
  })
  expect(byKind.Service.spec.selector).toEqual(template.metadata.labels)
  const [container] = template.spec.containers
  expect([container.readinessProbe.httpGet.path, container.livenessProbe.httpGet.path]).toEqual(['/readyz', '/healthz'])
  const env = container.env.map(({ name, value }: Record<string, string>) => [name, value?.replace('$(POD_IP)', '10.0.0.5')])
  expectValidSettings({ ...byKind.ConfigMap.data, ...Object.fromEntries(env) })

  const misspelt = join(folder, 'misspelt')
  await cp(join(deploy, 'kubernetes'), misspelt, { recursive: true })
  const deployment = join(misspelt, 'deployment.yaml')
  await writeFile(deployment, (await readFile(deployment, 'utf8')).replace('readinessProbe', 'readynessProbe'))
  await expect(dryRun(misspelt)).rejects.toThrow(/readynessProbe/)
})
