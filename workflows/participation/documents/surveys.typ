// A questionnaire, or slips with personal links. surveys.py supplies the texts.
#let said = json(bytes(sys.inputs.said))
#set document(title: said.title.replace("\u{200b}", ""))
#set page(paper: "a4", margin: 16mm, numbering: "1 / 1")
#set text(font: "Sarabun", lang: "th", size: 11.5pt, top-edge: 1em, bottom-edge: -0.3em)
#set par(leading: 0.25em, spacing: 0.6em)

// Each Thai word is enclosed in U+200B, and is not broken.
#let kept(words) = for (at, part) in words.split("\u{200b}").enumerate() { if calc.odd(at) { box(part) } else { part } }
#let dots = box(width: 1fr, repeat[.])
#let option(kind, label) = grid(
  columns: (16pt, 1fr),
  pad(top: 3pt, rect(width: 10pt, height: 10pt, stroke: 0.6pt, radius: if kind == "multiple" { 0pt } else { 5pt })),
  label,
)

#if "slips" in said {
  for (name, url, qr) in said.slips {
    block(breakable: false, width: 100%, inset: (y: 5mm), stroke: (bottom: (dash: "dashed", thickness: 0.5pt)), grid(
      columns: (1fr, 38mm),
      [*เรียน #kept(name)* #parbreak() #kept(said.title) \ #said.unit #parbreak() #kept(said.note) \ #text(9pt, url)],
      image(bytes(qr), format: "png", scaling: "pixelated", width: 38mm),
    ))
  }
} else {
  [#said.unit #h(1fr) ลำดับ (สำหรับเจ้าหน้าที่) #box(width: 20mm, repeat[.])]
  par(text(17pt, weight: "bold", kept(said.title)))
  par[#kept(said.introduction) ไม่ต้องเขียนชื่อหรือเบอร์โทรศัพท์]
  for one in said.questions {
    block(above: 1.3em, breakable: one.options.sum(default: "").len() > 4000, {
      let hint = (multiple: "(เลือกได้หลายข้อ)", text: "").at(one.kind, default: "(เลือก 1 ข้อ)")
      par[#strong(kept(one.text)) #hint]
      let longest = calc.max(0, ..one.options.map(label => label.replace("\u{200b}", "").clusters().len()))
      let count = if longest < 12 { 5 } else if longest < 24 { 3 } else { 2 }
      grid(columns: (1fr,) * count, gutter: 5pt, ..one.options.map(label => option(one.kind, kept(label))))
      if one.other { option(one.kind, [อื่น ๆ #dots]) }
      if one.kind == "text" { for _ in range(4) { block(above: 1em, dots) } }
    })
  }
}
