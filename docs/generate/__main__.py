from docs.generate import (
    bugs,
    figures,
    forgeries,
    moving,
    pictures,
    reference,
    slide_indexes,
    syllabus,
    vocabulary,
)

syllabus.main()
reference.main()
slide_indexes.main()
vocabulary.main()
pictures.main()
moving.main()
figures.main()
bugs.main()
forgeries.main()
