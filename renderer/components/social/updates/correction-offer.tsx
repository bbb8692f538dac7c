/** Beside an edited paragraph: a button for each share that still has the paragraph's earlier text. */
import { lazy, Suspense, useState } from 'react'
import { type Share, shares } from '../../../../node-core/contract/api/social/shares.ts'
import type { ConversationId, UnitId } from '../../../../node-core/contract/ids.ts'
import { useText } from '../../../app/language/language.tsx'
import { useRead } from '../../../queries/social.ts'
import { useAudienceName } from './audience-name.ts'
import { correctsOf, useComparison } from './use-comparison.ts'

const UpdateDialog = lazy(() => import('./update-dialog.tsx'))
/** Each share is compared with its conversations. */
const MAX_COMPARED = 10

export default function CorrectionOffers({ unit }: { unit: UnitId }) {
  const conversations = [unit.slice(0, unit.indexOf('-')) as ConversationId]
  const found = useRead(shares['shares.of-conversations'], { conversations }).data?.items ?? []
  return found
    .toSorted((a, b) => b.created - a.created)
    .slice(0, MAX_COMPARED)
    .map((share) => <Offer key={share.id} share={share} unit={unit} isNamed={found.length > 1} />)
}

function Offer({ share, unit, isNamed }: { share: Share; unit: UnitId; isNamed: boolean }) {
  const text = useText()
  const audience = useAudienceName(share)
  const { preview } = useComparison(share.id)
  const [corrects, setCorrects] = useState<ReturnType<typeof correctsOf>>()
  const close = (): void => setCorrects(undefined)
  return (
    <>
      {preview?.corrections.some((one) => one.unit === unit) && (
        <button type="button" onClick={() => setCorrects(correctsOf(preview))}>
          <b>{text('updates.correct')}</b>
          {isNamed && ` (${audience})`}
        </button>
      )}
      {corrects && (
        <Suspense>
          <UpdateDialog share={share} corrects={corrects} close={close} sent={close} />
        </Suspense>
      )}
    </>
  )
}
