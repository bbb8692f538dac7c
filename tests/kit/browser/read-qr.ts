/** A QR code on a screen, read as a camera would. */
import type { Locator, Page } from 'playwright-core'
import { decodeQR } from 'qr/decode.js'

/** @param eye a page whose canvas is used */
export async function readQr(picture: Locator, eye: Page): Promise<string> {
  const png = await picture.screenshot({ scale: 'css' })
  const pixels = await eye.evaluate(async (base64) => {
    const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0))
    const image = await createImageBitmap(new Blob([bytes], { type: 'image/png' }))
    const canvas = new OffscreenCanvas(image.width, image.height)
    const context = canvas.getContext('2d')
    context?.drawImage(image, 0, 0)
    const { data } = context?.getImageData(0, 0, image.width, image.height) ?? { data: [] }
    return { width: image.width, height: image.height, data: [...data] }
  }, png.toString('base64'))
  return decodeQR({ ...pixels, data: Uint8Array.from(pixels.data) })
}
