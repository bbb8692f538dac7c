/** A Fedify inbox in its own process. It reads each Note and counts it, and stores nothing on disk. */
import { startFedify } from '../../../kit/social/fedify.ts'

let notes = 0
const { origin } = await startFedify('reader', async (context, activity) => {
  if ((await activity.getObject(context))?.content) notes++
})
process.on('message', () => process.send?.(notes))
process.on('disconnect', () => process.exit())
process.send?.(origin)
