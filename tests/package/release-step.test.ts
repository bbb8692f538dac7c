/** Runs the workflows' steps with stand-ins for `gh`, `docker` and `npm`, which print what they are given. */
import { spawnSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, it } from 'vitest'
import { testFolder } from '../kit/cleanup.ts'
import { requires } from '../kit/requires.ts'

const script = join(import.meta.dirname, '../../resources/package/release-step.sh')
const standIn = `#!/bin/bash
echo "$(basename "$0") $*"
for word in "$@" "$VIVIM_UPDATES_SIGNING_KEY_FILE"; do if [ -f "$word" ]; then cat "$word"; fi; done
if [[ $* == *--json\\ assets* ]]; then echo "$ASSETS"; fi
if [[ $* == *download*.tgz* ]]; then mkdir -p package && tar -czf "\${@: -1}/$5" package; fi
[[ -z $FAILS || $* != *$FAILS* ]]
`

function step(version: string, words: string[], variables: Record<string, string> = {}) {
  const cwd = testFolder()
  for (const folder of ['packages', 'temporary']) mkdirSync(join(cwd, folder))
  for (const name of ['gh', 'docker', 'npm']) writeFileSync(join(cwd, name), standIn, { mode: 0o755 })
  writeFileSync(join(cwd, 'packages/app.deb'), 'package\n')
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ version, private: true }, null, 2))
  writeFileSync(join(cwd, 'CHANGELOG.md'), '## 3.0.0\n\n## 2.0.0\n\n- new\n\n## 1.0.0\n\n- old\n')
  const env = {
    PATH: `${cwd}:/usr/bin:/bin:/sbin`,
    RUNNER_TEMP: join(cwd, 'temporary'),
    GITHUB_REF_NAME: `v${version}`,
    GITHUB_REF_TYPE: 'tag',
    GITHUB_ACTOR: 'owner',
    GH_TOKEN: 'token',
    VIVIM_IMAGE: 'registry.invalid/name',
    VIVIM_REPOSITORY_URL: 'https://repository.invalid',
    ...variables,
  }
  return { ...spawnSync('bash', [script, ...words], { cwd, env, encoding: 'utf8' }), left: readdirSync(env.RUNNER_TEMP) }
}

beforeEach((context) => requires(context, 'posix'))

it('accepts a tag only if it names the package’s version and the changelog has notes for it', () => {
  expect(step('2.0.0', ['check-tag']).status).toBe(0)
  expect(step('2.0.0', ['check-tag'], { GITHUB_REF_NAME: 'v2.0.1' }).status).toBe(1)
  expect(step('3.0.0', ['check-tag']).stderr).toContain('no notes for 3.0.0')
})

it('gives the signing key to the build as a file, and removes it even if the build fails', () => {
  expect(step('2.0.0', ['installers'], { UPDATES_SIGNING_KEY: 'secret', FAILS: 'dist' })).toMatchObject({
    status: 1,
    stdout: 'npm run dist\nsecret\n',
    left: [],
  })
})

it('makes a draft with the checksums and with the notes of its own version', () => {
  const { stdout } = step('2.0.0', ['draft'])
  expect(stdout).toMatch(/^gh release create v2.0.0 --draft .*- new/s)
  expect(stdout).toContain(`${hash('sha256', 'package\n')}  app.deb`)
  expect(stdout).not.toMatch(/- old|--prerelease/)
  expect(step('2.1.0-beta.1', ['draft']).stdout).toContain('--prerelease')
})

it('pushes an image only for a tag and after its self-test, and publishes both architectures under one name', () => {
  expect(step('2.0.0', ['image', 'arm64']).stdout).toContain('docker push registry.invalid/name:2.0.0-arm64')
  for (const variables of [{ FAILS: 'self-test' }, { GITHUB_REF_TYPE: 'branch' }])
    expect(step('2.0.0', ['image', 'arm64'], variables).stdout).not.toContain('push')
  expect(step('2.0.0', ['publish-image']).stdout).toMatch(/--tag \S+:2.0.0 \S+:2.0.0-amd64 \S+:2.0.0-arm64/)
})

it('copies the manifests of a signed pre-release to the Beta channel, which it creates the first time', () => {
  const signed = { ASSETS: 'beta-linux.json', FAILS: 'view beta' }
  expect(step('2.1.0-beta.1', ['publish-beta'], signed).stdout).toMatch(/create beta --prerelease.*upload beta/s)
  expect(step('2.1.0-beta.1', ['publish-beta'])).toMatchObject({ status: 0, stdout: '' })
  expect(step('2.0.0', ['publish-beta'], signed)).toMatchObject({ status: 0, stdout: '' })
})

it('publishes the released package to npm under the registered name, and a pre-release as beta', () => {
  const registered = { VIVIM_NPM_PACKAGE: '@owner/name' }
  expect(step('2.0.0', ['publish-npm'], registered).stdout).toMatch(
    /name=@owner\/name .*url=git\+https:\/\/repository.invalid.git\nnpm stage publish --access public --tag latest/,
  )
  expect(step('2.1.0-beta.1', ['publish-npm'], registered).stdout).toContain('--tag beta')
  expect(step('2.0.0', ['publish-npm']).stdout).not.toContain('npm stage publish')
})
