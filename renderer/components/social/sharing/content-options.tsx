import type { ShareSource } from '../../../../node-core/contract/api/social/shares.ts'
import { shares } from '../../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../../app/language/language.tsx'
import { Disclosure } from '../../forms/disclosure.tsx'
import { Checkbox, Field } from '../../forms/fields.tsx'
import { limitOf } from '../../forms/limits.ts'
import { Rare } from '../../more.tsx'
import { toggled } from './share-policy.tsx'

export const includesOtherParts = ({ attachments, include }: ShareSource): boolean =>
  attachments === false || Boolean(include?.length)

/** System prompts and hidden messages can hold what a service remembers about the user, so each needs its own tick. */
const steps = ['reasoning', 'tools'] as const

export function ContentOptions({ source, change }: { source: ShareSource; change(changes: ShareSource): void }) {
  const text = useText()
  const { include = [] } = source
  return (
    <>
      <Rare shown={Boolean(source.warning)}>
        <Field
          label={text('social.share.warning')}
          limit={limitOf(shares['shares.create'], 'warning')}
          value={source.warning ?? ''}
          onChange={({ target }) => change({ warning: target.value })}
        />
      </Rare>
      {Boolean(source.items?.length) && (
        <Rare shown={includesOtherParts(source)}>
          <div>
            <Checkbox
              label={text('social.include.files')}
              checked={source.attachments !== false}
              onChange={({ target }) => change({ attachments: target.checked })}
            />
            <Checkbox
              label={text('social.include.steps')}
              checked={include.length > 0}
              onChange={({ target }) => change({ include: target.checked ? [...steps] : [] })}
            />
            {include.length > 0 && (
              <Disclosure title={text('social.details')} isSet={include.some((kind) => kind === 'system' || kind === 'hidden')}>
                {([...steps, 'system', 'hidden'] as const).map((kind) => (
                  <Checkbox
                    key={kind}
                    label={text(`social.include.${kind}`)}
                    checked={include.includes(kind)}
                    onChange={() => change({ include: toggled(include, kind) })}
                  />
                ))}
              </Disclosure>
            )}
          </div>
        </Rare>
      )}
    </>
  )
}
