import type { ReactNode } from 'react'
import { MAX_NAME_LENGTH } from '../../../../node-core/contract/api/social/people.ts'
import { useText } from '../../../app/language/language.tsx'
import { useProfile } from '../../../queries/social.ts'
import { Field } from '../../forms/fields.tsx'
import { Form } from '../../forms/form.tsx'
import { Pending } from '../controls.tsx'
import css from '../social.module.css'
import { saveName } from './save-name.ts'

/** Asks for a profile before showing anything that needs one. */
export function NeedsProfile({ children }: { children: ReactNode }) {
  const text = useText()
  const { data, error } = useProfile()
  if (!data) return <Pending error={error} />
  if (data.profile) return children
  return (
    <div className={css.card}>
      <p>{text('social.profile.lead')}</p>
      <Form submit={text('social.profile.create')} action={(call, field) => saveName(call, field('name'))}>
        <Field label={text('social.profile.name')} name="name" required limit={MAX_NAME_LENGTH} />
      </Form>
    </div>
  )
}
