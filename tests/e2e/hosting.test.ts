/** An operator invites someone, who signs up, signs in on another browser, and is suspended. */
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { pushRoute } from '../kit/browser/push-route.ts'
import { press } from '../kit/browser/social-browser.ts'
import { warmMachine } from '../kit/nodes/machine.ts'
import { signIn } from '../kit/nodes/plain-http.ts'
import { requires } from '../kit/requires.ts'

const navigation = { name: 'Main navigation' }

async function confirmWords(user: Page, word: (position: number) => string): Promise<void> {
  await user.getByRole('heading', { name: 'Check your copy' }).waitFor()
  for (const label of await user.getByText(/^Word \d+$/).all())
    await label.getByRole('textbox').fill(word(Number((await label.textContent())?.replace(/\D/g, ''))))
  await press(user, 'Create account')
}

it('lets an invited user sign up on a hosted node and sign in by recovery phrase, until the operator suspends the user', {
  timeout: 240_000,
}, async (context) => {
  await requires(context, 'chromium')
  await using machine = await warmMachine()
  await using browser = await launchChromium()
  const node = await machine.serve()
  const newPage = async (url: string) => {
    const page = await (await browser.newContext()).newPage()
    await page.goto(url)
    return page
  }

  const operator = await newPage(node.link)
  await operator.getByRole('navigation', navigation).waitFor()
  await operator.goto(`${node.origin}/settings/hosting`)
  await press(operator, 'New invite code')
  await operator.getByLabel('Who it is for').fill('Neighbour')
  await press(operator, 'Create code')
  const link = await operator.getByLabel('Sign-up link').inputValue()

  const user = await newPage(link)
  await press(user, 'Continue')
  const list = user.getByRole('list', { name: 'Recovery phrase' })
  await list.waitFor()
  const words = await list.getByRole('listitem').allTextContents()
  expect(await axeFindings(user)).toEqual([])
  await press(user, 'I wrote them down')
  await confirmWords(user, () => 'wrong!')
  await user.getByText('Those words do not match').waitFor()
  await confirmWords(user, (position) => words[position - 1] ?? '')
  await user.getByRole('navigation', navigation).waitFor()
  expect(user.url()).not.toContain('join')

  const again = await newPage(node.origin)
  await again.getByLabel('Recovery phrase').fill(words.join(' '))
  expect(await axeFindings(again)).toEqual([])
  await press(again, 'Sign in')
  await again.getByRole('navigation', navigation).waitFor()
  await again.goto(`${node.origin}/settings/hosting`)
  await again.getByRole('button', { name: 'Permanently delete my account' }).waitFor()

  await operator.reload()
  await operator.getByText('Neighbour').waitFor()
  expect(await axeFindings(operator)).toEqual([])
  await press(operator, 'Suspend')
  await press(operator.getByRole('alertdialog'), 'Suspend')
  await operator.getByRole('button', { name: 'Reinstate' }).waitFor()

  await user.getByLabel('Recovery phrase').fill(words.join(' '))
  await press(user, 'Sign in')
  await user.getByText('This account is suspended').waitFor()
})

it('shows the next person on a tab nothing of a hosted user who signed out', { timeout: 240_000 }, async (context) => {
  await requires(context, 'chromium')
  await using machine = await warmMachine()
  await using browser = await launchChromium()
  const node = await machine.serve()
  const operator = await signIn(node.link)
  async function signUp(): Promise<{ page: Page; phrase: string }> {
    const page = await (await browser.newContext()).newPage()
    await page.goto(new URL((await operator.json('hosting.create-invite', {})).link, node.origin).href)
    await press(page, 'Continue')
    const list = page.getByRole('list', { name: 'Recovery phrase' })
    await list.waitFor()
    const words = await list.getByRole('listitem').allTextContents()
    await press(page, 'I wrote them down')
    await confirmWords(page, (position) => words[position - 1] ?? '')
    await page.getByRole('navigation', navigation).waitFor()
    return { page, phrase: words.join(' ') }
  }
  const [{ page }, next] = [await signUp(), await signUp()]
  async function search(words: string): Promise<void> {
    await pushRoute(page, '/search')
    const field = page.getByRole('searchbox', { name: 'Search messages, titles and notes' })
    await field.fill(words)
    await field.press('Enter')
    await field.fill('')
    await page.getByRole('button', { name: words }).waitFor()
  }
  await search('a private worry')
  await pushRoute(page, '/restore')
  await page.getByText('This server hosts your account').waitFor()
  expect(await page.getByRole('textbox').count()).toBe(0)

  await pushRoute(page, '/settings/devices')
  await press(page, 'Sign out of this browser')
  await Promise.all([page.waitForEvent('load'), page.getByRole('alertdialog').getByRole('button', { name: 'Sign out' }).click()])
  await page.getByLabel('Recovery phrase').fill(next.phrase)
  await press(page, 'Sign in')
  await page.getByRole('navigation', navigation).waitFor()
  await search('barrels')
  const kept = await page.evaluate(() => [document.body.textContent, { ...localStorage }, { ...sessionStorage }, location.href])
  expect(JSON.stringify(kept)).not.toContain('worry')
})
