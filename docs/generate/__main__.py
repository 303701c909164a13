from docs.generate import bugs, forgeries, moving, pictures, reference

reference.main()
pictures.main()
moving.main()
bugs.main()
forgeries.main()
