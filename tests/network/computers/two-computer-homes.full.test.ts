/** A desktop, a laptop and friends, each behind a home router, with two mail relays. After pairing, no two run together. */
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { socketClient } from '../../../node-core/bin/client/socket.ts'
import { changeSettings } from '../../../node-core/config/change-settings.ts'
import { axeFindings } from '../../kit/browser/axe.ts'
import { launchChromiumAt } from '../../kit/browser/chromium.ts'
import { skipIntroduction } from '../../kit/browser/first-run.ts'
import { goTo } from '../../kit/browser/navigate.ts'
import { pairThroughScreens } from '../../kit/browser/pair-computer.ts'
import { press } from '../../kit/browser/social-browser.ts'
import { connectedToMail, mailMachine, soon } from '../../kit/mail/nodes.ts'
import { mailRelay } from '../../kit/mail/relay.ts'
import { newInternet } from '../../kit/network/internet.ts'
import { socketOf } from '../../kit/nodes/socket-path.ts'
import { requires } from '../../kit/requires.ts'
import { sized } from '../../kit/soak.ts'
import { textsOn } from '../simulator/computer-world.ts'

const TITLE = 'Why is my sourdough flat'
/** `two-computers.test.ts` always makes four, on simulated time. */
const SWITCHES = sized(2, 4)

it('pairs a laptop from the screens, and brings everything to both computers and a friend across switches', {
  timeout: 900_000,
}, async (test) => {
  for (const requirement of ['network', 'nat', 'mail', 'chromium'] as const) await requires(test, requirement)
  await using cleanup = new AsyncDisposableStack()
  const internet = cleanup.use(newInternet())
  const relays = [
    cleanup.use(await mailRelay({ host: internet.publicHost() })),
    cleanup.use(await mailRelay({ host: internet.publicHost() })),
  ] as const

  async function home(name: string) {
    const host = internet.home('symmetric').host()
    const machine = cleanup.use(await mailMachine(relays, host))
    machine.environment['VIVIM_DEVICE_NAME'] = name
    // Nothing listens at these addresses.
    await changeSettings(machine.data, {
      ipfsBootstrap: [`/ip4/${relays[0].ip}/tcp/4001/p2p/QmNnooDu7bfjPFoTZYxMNLWUQJyrVwtbZg5gBMjTezGAJN`],
      stunServers: [`${relays[0].ip}:3478`],
    })
    const call: ReturnType<typeof socketClient>['call'] = (...given) => socketClient(socketOf(machine), undefined).call(...given)
    let page: Page | undefined
    /** Runs the node for as long as `work` takes. `open` signs in to it in the browser. */
    async function visit<T>(work: (open: () => Promise<Page>) => Promise<T>): Promise<T> {
      for (const relay of [...relays, ...relays]) await relay.drained()
      await using node = await machine.serve()
      async function open(): Promise<Page> {
        page ??= await (await cleanup.use(await launchChromiumAt(machine.folder, host.place)).newContext()).newPage()
        page.setDefaultTimeout(90_000)
        await page.goto(node.link)
        await page
          .getByRole('navigation', { name: 'Main navigation' })
          .or(page.getByRole('list', { name: 'Steps' }))
          .first()
          .waitFor()
        return page
      }
      const result = await work(open).catch(async (cause: unknown) => {
        throw new Error(`${name}\n${await page?.locator('body').ariaSnapshot()}\n${node.output()}`, { cause })
      })
      await page?.goto('about:blank')
      return result
    }
    async function signUp(handle: string): Promise<void> {
      await call('profile.set', { handle })
      await call('mail.configure', { enabled: true })
      await connectedToMail({ call }, 2)
    }
    return { call, visit, signUp }
  }
  const [desktop, laptop, bo, cy] = [await home('desktop'), await home('laptop'), await home('bo'), await home('cy')]

  const { circle, chat, removed } = await desktop.visit(async (open) => {
    await desktop.signUp('ada')
    const { id } = await desktop.call('circles.create', { name: 'Bakers' })
    const [friend = '', other = ''] = await Promise.all(
      Object.entries({ bo, cy }).map(([handle, { visit, signUp, call }]) =>
        visit(async () => {
          await signUp(handle)
          await call('invites.accept', { text: (await desktop.call('invites.create', { circle: id })).link })
          await soon(async () => (await call('circles.list', {})).items).toMatchObject([{ id }])
          return (await call('account.get', {})).did
        }),
      ),
    )
    const page = await open()
    await skipIntroduction(page)
    await laptop.visit(async (openLaptop) => {
      await pairThroughScreens(page, await openLaptop())
      await connectedToMail(laptop, 2)
    })
    const buffer = Buffer.from(
      JSON.stringify([
        { role: 'user', content: TITLE },
        { role: 'assistant', content: 'Feed the starter.' },
      ]),
    )
    await goTo(page, 'Import')
    await page.locator('main input[type=file]').first().setInputFiles({ name: 'chat.json', mimeType: 'application/json', buffer })
    await soon(async () => (await desktop.call('conversations.list', {})).items.length).toBe(1)
    await goTo(page, 'Library')
    await page.getByRole('main').getByText(TITLE).first().click()
    await press(page, 'Conversation options')
    await page.getByRole('menuitem', { name: 'Send to my other computer' }).click()
    await page.getByText('Sending to laptop.').waitFor()
    return { circle: id, chat: (await desktop.call('chats.open', { who: friend })).id, removed: other }
  })

  const written: string[] = []
  async function post({ call }: typeof bo, comment: string): Promise<void> {
    await call('shares.create', { comment, policy: { circles: [circle] } })
    written.push(comment)
  }
  for (const [turn, computer] of [laptop, desktop, laptop, desktop].slice(0, SWITCHES).entries()) {
    await computer.visit(async (open) => {
      const page = await open()
      await page.goto(new URL(`/messages/${chat}`, page.url()).href)
      const notice = page.getByText(`“${computer === laptop ? 'desktop' : 'laptop'}” sends and receives your messages`)
      await notice.waitFor()
      if (turn === 0) expect(await axeFindings(page)).toEqual([])
      await press(page, 'Use this computer')
      await notice.waitFor({ state: 'detached' })
      await page.getByRole('main').getByRole('textbox').last().fill(`Ada says ${turn}`)
      await press(page, 'Send')
      await soon(() => textsOn(computer)).toContain(`Ada says ${turn}`)
      written.push(`Ada says ${turn}`)
      await post(computer, `Ada posts ${turn}`)
      if (turn > 0) return
      await laptop.call('circles.remove', { circle, who: removed })
      await goTo(page, 'Library')
      await page.getByRole('main').getByText(TITLE).first().click()
      await page.getByText('Feed the starter.').first().waitFor()
    })
    await bo.visit(async () => {
      await soon(() => textsOn(bo)).toEqual(written.toSorted())
      await bo.call('chats.send', { chat, text: `Bo says ${turn}` })
      written.push(`Bo says ${turn}`)
      await post(bo, `Bo posts ${turn}`)
    })
  }
  await desktop.visit(() => soon(() => textsOn(desktop)).toEqual(expect.arrayContaining(written.slice(-2))))
  // Bo wrote one message before he heard of the last switch, so only the laptop can open it.
  for (const computer of [laptop, desktop]) await computer.visit(() => soon(() => textsOn(computer)).toEqual(written.toSorted()))
  await cy.visit(async () => {
    await soon(async () => (await cy.call('circles.list', {})).items).toEqual([])
    await soon(async () => (await cy.call('mail.status', {})).checking).toBeUndefined()
    expect((await textsOn(cy)).filter((text) => text !== 'Ada posts 0')).toEqual([])
  })
  // A node counts its mails from its start, so a relay may ask it to wait when visits are seconds apart.
  expect(relays.flatMap(({ refusals }) => refusals).filter((reply) => !reply.includes('Too much mail'))).toEqual([])
})
