import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { stripImage } from '../../node-core/base/files/index.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { requires } from '../kit/requires.ts'

it('shows a wide-gamut photo in the same colors after its metadata was removed', async (context) => {
  await requires(context, 'chromium')
  await using browser = await launchChromium()
  const page = await browser.newPage()
  const colorOf = (image: Uint8Array = new Uint8Array()) =>
    page.evaluate(
      async (bytes) => {
        const canvas = new OffscreenCanvas(1, 1).getContext('2d')
        canvas?.drawImage(await createImageBitmap(new Blob([new Uint8Array(bytes)])), 0, 0)
        return canvas?.getImageData(0, 0, 1, 1).data.slice(0, 3).join()
      },
      [...image],
    )
  const photo = readFileSync(new URL('../../node-core/base/files/wide-colors.jpg', import.meta.url))
  const withoutProfile = Buffer.concat([photo.subarray(0, 20), photo.subarray(526)])
  expect(await colorOf(stripImage(photo)?.bytes)).toBe(await colorOf(photo))
  expect(await colorOf(withoutProfile)).not.toBe(await colorOf(photo))
})
