/** Runs the real name model. */
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { textOf } from '../../node-core/contract/social/post.ts'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { press, socialUser } from '../kit/browser/social-browser.ts'
import { testFolder } from '../kit/cleanup.ts'
import { mockHub, publishedModels } from '../kit/models.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { requires } from '../kit/requires.ts'
import { claudeSession } from '../kit/social/sessions.ts'

const email =
  'hi tendai,\n\ni spoke to oluwaseun adeyemi about the Zentrix boiler, and mark said the keys are with grace okafor.\n\nthanks,\nmirela'
const names = /tendai|oluwaseun|adeyemi|\bmark\b|grace|okafor|mirela/i
const slowly = { timeout: 120_000 }
const withDownload = { timeout: 420_000 }

it(
  'installs the model from the preview, and one press keeps a lower-case email’s names from a friend',
  withDownload,
  async (test) => {
    await requires(test, 'chromium')
    await requires(test, 'name-model')
    await using cleanup = new AsyncDisposableStack()
    const hub = cleanup.use(await mockHub(publishedModels.names))
    const browser = cleanup.adopt(await launchChromium(), (one) => one.close())
    const { call, node, page, address } = await socialUser(cleanup, browser, 'ada', { modelsHub: hub.url }, newMachine)
    const bo = cleanup.use(await socialNode({ handle: 'bo' }))
    await call('profile.set', { handle: 'ada', approveFollowers: false })
    await bo.call('people.follow', { who: address })
    const { id } = await call('library.capture', { title: 'email to tendai', text: email })

    const dialog = page.getByRole('dialog')
    const share = dialog.getByRole('button', { name: 'Share', exact: true })
    await page.goto(`${node.origin}/c/${id}`)
    await press(page, 'Share')
    await dialog.getByRole('checkbox', { name: 'Public' }).check()
    await press(dialog, 'Show list')
    await dialog.getByText('Find more names').click()
    await dialog.getByText('none of your text is sent there').waitFor()
    expect(hub.starts).toEqual([])
    await press(dialog, 'Download (261 MB)')
    await press(dialog, 'Show text')
    await dialog.getByRole('checkbox', { name: /^Share without the full check/ }).waitFor()
    expect(await share.isDisabled()).toBe(true)
    await dialog.locator('[data-kind=name]', { hasText: 'grace okafor' }).first().waitFor(slowly)
    await press(dialog, 'Hide all')
    await dialog.getByText('1 underlined word may be personal.').waitFor()
    await press(dialog, 'Zentrix')
    await dialog.getByRole('region').getByText('[redacted word 1]').waitFor()
    expect(await axeFindings(page)).toEqual([])

    await share.click()
    await dialog.waitFor({ state: 'detached' })
    const post = (await call('shares.list', {})).items[0]?.id ?? ''
    const copy = async () => JSON.stringify(await bo.call('posts.open', { post }))
    await expect.poll(copy, slowly).toContain('said the keys')
    expect(await copy()).not.toMatch(names)

    await page.goto(`${node.origin}/settings/privacy`)
    await press(page, 'Remove the model')
    await page.getByRole('button', { name: 'Download (261 MB)' }).waitFor()
  },
)

it(
  'installs from a folder by command, reads only new turns, and keeps names hidden after its removal',
  withDownload,
  async (test) => {
    await requires(test, 'name-model')
    await using machine = await newMachine()
    const models = async (...words: string[]) => (await machine.done(['models', ...words, '--json'])).json()
    expect(await models('install', 'names', '--from', publishedModels.names)).toMatchObject({ state: 'installed' })
    const home = testFolder()
    await using ada = await socialNode({ handle: 'ada', home, settings: { modelsDir: join(machine.data, 'models') } })
    const session = claudeSession(home)
    session.turn(email, 'Ask Okafor.')
    const source = { items: [await session.importInto(ada)], title: '', hidePersonal: true }
    const { id: share } = await ada.call('shares.create', { ...source, policy: { link: true } })

    const turn = 'are adeyemi and MIRELA there'
    session.turn(turn, 'Only Tendai.')
    const { nameModel } = await ada.call('shares.preview-update', { share, refresh: true, nameModel: 'skip' })
    expect(nameModel && nameModel.total - nameModel.read).toBe(turn.length)

    await models('remove', 'names')
    expect(await models('list')).toMatchObject({ items: [{ id: 'names', state: 'absent' }, { id: 'search' }] })
    await ada.call('shares.update', { share })
    const sent = textOf(await ada.call('posts.open', { post: share }))
    expect(sent).toContain('Only [redacted name')
    expect(sent).not.toMatch(names)
    expect((await ada.call('shares.file', (await ada.call('shares.get', { share })).source)).html).not.toMatch(/adeyemi|mirela/i)
  },
)
